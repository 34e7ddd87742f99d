package store

import "hearth/relay/protocol"

// Walk is the former name of ChainVerifier.
//
// Deprecated: Use [ChainVerifier].
type Walk = ChainVerifier

// Stretch is the former name of HashJob.
//
// Deprecated: Use [HashJob].
type Stretch = HashJob

// NewWalk is the former name of NewChainVerifier.
//
// Deprecated: Use [NewChainVerifier].
func NewWalk(ref Ref, kind Kind, id protocol.Identity) *ChainVerifier {
	return NewChainVerifier(ref, kind, id)
}

// Located is the former name of ParseGeneratedID.
//
// Deprecated: Use [ParseGeneratedID].
func Located(id string) (seq uint64, m Mark, ok bool) { return ParseGeneratedID(id) }

// LocatesItself is the former name of EncodesPosition.
//
// Deprecated: Use [EncodesPosition].
func LocatesItself(id string, seq uint64) bool { return EncodesPosition(id, seq) }
