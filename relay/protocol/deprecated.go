package protocol

// Passed is the former name of [EntryInfo].
//
// Deprecated: Use EntryInfo.
type Passed = EntryInfo
