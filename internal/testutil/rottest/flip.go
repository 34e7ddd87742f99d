package rottest

import (
	"math/bits"
	"math/rand/v2"
	"slices"
)

// UsedOffset draws the offset of a byte that is not zero or follows such a byte, because most of a
// small database is unused. It returns 0 if all bytes are zero. A seed gives the same offset
// in files with the same layout, although their keys and times differ.
func UsedOffset(data []byte, seed uint64) int {
	if !slices.ContainsFunc(data, func(b byte) bool { return b != 0 }) {
		return 0
	}

	random := rand.New(rand.NewPCG(1, seed)) //nolint:gosec // the draw must be repeatable
	limit := 1 << bits.Len(uint(len(data)))
	for {
		i := random.IntN(limit)
		if i < len(data) && data[i]|data[max(i-1, 0)] != 0 {
			return i
		}
	}
}
