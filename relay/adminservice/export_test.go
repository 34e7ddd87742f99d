package adminservice

import (
	"context"

	"hearth/relay/store"
)

// NewSmallDigests returns digests with the given positions in a block, and the given limit in bytes.
func NewSmallDigests(blockSize uint64, room int) *Digests {
	d := NewDigests(func() int { return 0 })
	d.blockSize = blockSize
	d.room = room
	return d
}

// WithDigests builds the digests that d lacks, and returns a view that uses them.
func (sv StoreView) WithDigests(ctx context.Context, d *Digests) StoreView {
	d.catchUp(ctx, sv.store)
	sv.digests = d
	return sv
}

// CountDigests returns the number of a stream's blocks that have a digest.
func (sv StoreView) CountDigests(ctx context.Context, name string) (n int) {
	s, _ := sv.store.Stream(ctx, store.Ref{Space: "default", Name: name})
	for _, digest := range sv.digests.blocks(s).Digests {
		if digest != nil {
			n++
		}
	}
	return n
}
