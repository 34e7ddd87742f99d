// Package protocol implements the wire format of relay protocol v1: names, identities,
// cursors, the hash chain, CBOR messages, refusal codes and limits. It uses no I/O, clock
// or randomness.
//
// # CBOR
//
// The library fxamacker/cbor handles the small messages. Batches and the entries of a page have
// their own codec, for different reasons:
//
//   - [DecodeBatch] must accept and refuse the same bodies as the reference relay, and the library
//     does not. For example, it keeps the first of two equal keys in a struct, and the protocol
//     keeps the last. It also allocates 24 bytes for each entry, so a 16 MiB body of empty entries
//     would take 384 MiB.
//   - The store keeps entries in wire form, and finds the bounds of a page by skipping entries.
//     [SkipEntry] knows their layout, and so is much faster than a general decoder.
package protocol
