package seal

// LookupHeader marks a read that only looks for key entries; any value counts. The relay does not
// list its client as a reader. It is a header because relays refuse unknown query parameters.
const LookupHeader = "Hearth-Key-Lookup"
