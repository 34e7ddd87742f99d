package engine

// BeyondError is the former name of [ReplayRangeError].
//
// Deprecated: Use ReplayRangeError.
type BeyondError = ReplayRangeError

// ElsewhereError is the former name of [RuleStreamError].
//
// Deprecated: Use RuleStreamError.
type ElsewhereError = RuleStreamError
