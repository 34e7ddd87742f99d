package adminservice

import (
	"context"
	"errors"

	"hearth/relay/store"
)

var errStaleDigests = errors.New("the digests belong to another build or database")

// load takes the digests from the file. It deletes a file that it cannot use, because that file
// may describe streams that no longer exist.
func (d *Digests) load(ctx context.Context, db Reader) {
	set, err := d.readFile(ctx, db)
	if err != nil {
		if ctx.Err() == nil {
			_ = d.file.remove() // the first save tries again, and logs the error
		}
		return
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	d.set = set
}

// readFile returns the digests in the valid records of the file. It fails if the database
// lacks one of their blocks, as after the user has replaced the database by hand.
func (d *Digests) readFile(ctx context.Context, db Reader) (*digestSet, error) {
	if err := d.file.open(); err != nil {
		return nil, err
	}

	set := newDigestSet(d.limit)
	var s store.Stream
	for record := range d.file.records() {
		err := ctx.Err()
		if err == nil && s.Ref != record.Stream.Ref {
			s, err = db.Stream(ctx, record.Stream.Ref)
		}
		if err != nil {
			return nil, err
		}

		exists := s.Identity == record.Stream.Identity && record.Block.Index < s.Head/d.blockSize
		isNew := record.Block.Index >= uint64(len(set.digests(record.Stream)))
		if !exists || !isNew {
			return nil, errStaleDigests
		}
		set.add(record.Stream, record.Block)
	}
	if d.file.size == 0 {
		return nil, errStaleDigests
	}

	// The blocks of a stream are from one chain, so the last link proves them all.
	for key, last := range set.lastBlocks() {
		end, err := d.readEnd(ctx, db, key.Ref, last.Index)
		if err != nil {
			return nil, err
		}
		if end != last.End {
			return nil, errStaleDigests
		}
	}
	return set, d.file.cutInvalid()
}
