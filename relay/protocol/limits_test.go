package protocol_test

import (
	"math"
	"testing"

	"hearth/relay/protocol"
)

// MaxEntry is exact for a batch with the largest possible header.
func TestMaxEntryFitsABody(t *testing.T) {
	size := func(entry int) int {
		b := protocol.Batch{
			Epoch: math.MaxUint32, Entries: protocol.NewEntries(make([]byte, entry)),
			Stream: new(protocol.Identity), First: new(uint64(math.MaxUint64)),
		}
		return len(b.Append(nil))
	}
	if got := size(protocol.MaxEntry); got > protocol.MaxBody {
		t.Errorf("body size for MaxEntry = %d, want at most %d", got, protocol.MaxBody)
	}
	if got := size(protocol.MaxEntry + 1); got <= protocol.MaxBody {
		t.Errorf("body size for MaxEntry+1 = %d, want more than %d", got, protocol.MaxBody)
	}
}
