package adminservice

import (
	"context"
	"log/slog"
	"testing"

	"hearth/relay/browse"
	"hearth/relay/store"
)

// NewSmallDigests returns digests with the given positions in a block, and the given limit in bytes.
func NewSmallDigests(blockSize uint64, room int) *Digests {
	d := NewDigests(func() int { return 0 })
	d.blockSize = blockSize
	d.limit = room
	d.set = newDigestSet(room)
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

// Load does what [Digests.Run] does before it builds. The caller must call closeFile.
func (d *Digests) Load(ctx context.Context, db Reader, path string, log *slog.Logger) (closeFile func()) {
	d.log = log
	d.file = &digestFile{path: path}
	d.load(ctx, db)
	return d.file.close
}

// CatchUp builds the digests that d lacks.
func (d *Digests) CatchUp(ctx context.Context, db Reader) { d.catchUp(ctx, db) }

// Of returns the digests of a stream's blocks.
func (d *Digests) Of(s store.Stream) []*browse.Digest { return d.blocks(s).Digests }

// SetProgramSum imitates another build of the program until the test ends.
func SetProgramSum(t testing.TB, sum uint32) {
	old := programSum
	programSum = func() (uint32, error) { return sum, nil }
	t.Cleanup(func() { programSum = old })
}
