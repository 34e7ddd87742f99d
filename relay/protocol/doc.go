// Package protocol implements the wire format of relay protocol v1: names, identities,
// cursors, the hash chain, CBOR messages, refusal codes and limits. It uses no I/O, clock
// or randomness.
package protocol
