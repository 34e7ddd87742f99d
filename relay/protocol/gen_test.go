package protocol_test

import (
	"pgregory.net/rapid"

	"hearth/relay/protocol"
)

// boundarySizes are lengths at which encoding or hashing takes a different path.
var boundarySizes = []int{0, 1, 2, 23, 24, 255, 256, 1023, 1024, 1025, 5000, 65535, 65536}

// genData generates entry data, usually short and sometimes of a boundary size.
var genData = rapid.Custom(func(t *rapid.T) []byte {
	b := rapid.SliceOfN(rapid.Byte(), 0, 40).Draw(t, "start")
	if rapid.IntRange(0, 4).Draw(t, "long") == 0 {
		grown := make([]byte, rapid.SampledFrom(boundarySizes).Draw(t, "size"))
		copy(grown, b)
		return grown
	}
	return b
})

// genNumber generates integers of every CBOR head size.
var genNumber = rapid.Custom(func(t *rapid.T) uint64 {
	return rapid.Uint64().Draw(t, "bits") >> rapid.SampledFrom([]int{0, 31, 32, 48, 56, 59}).Draw(t, "shift")
})

var genIdentity = rapid.Custom(func(t *rapid.T) protocol.Identity {
	return protocol.Identity(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "identity"))
})

var genLink = rapid.Custom(func(t *rapid.T) protocol.Link {
	return protocol.Link(rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, "link"))
})

var genEntry = rapid.Custom(func(t *rapid.T) protocol.Entry {
	return protocol.Entry{
		Seq:       genNumber.Draw(t, "seq"),
		Epoch:     uint32(genNumber.Draw(t, "epoch")),
		Link:      genLink.Draw(t, "link"),
		Data:      genData.Draw(t, "data"),
		EndsBatch: rapid.Bool().Draw(t, "ends batch"),
	}
})

var genCursor = rapid.Custom(func(t *rapid.T) protocol.Cursor {
	return protocol.Cursor{
		Stream: genIdentity.Draw(t, "stream"),
		Seq:    genNumber.Draw(t, "seq"),
		Link:   genLink.Draw(t, "link"),
	}
})

// genName generates valid stream names.
var genName = rapid.StringMatching(`[a-z0-9][a-z0-9_.-]{0,63}`)
