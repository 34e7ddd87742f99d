package foldersync

import (
	"cmp"
	"context"
	"slices"
)

const (
	blobSize  = 8 << 20 // bytes at which a blob is full
	maxPieces = 10_000  // in a blob, so that its announcement fits in an entry
	maxPuts   = 3       // concurrent requests

	// announceAfter is the number of stored blobs that are announced without waiting for
	// their versions. An interrupted upload resumes from there.
	announceAfter = 4
)

// packer seals chunks into blobs, and stores them while it fills the next one.
type packer struct {
	replica *replica
	size    int           // at which a blob is full
	chunks  map[hash]bool // added, and not in a blob that failed
	err     error         // the first failure

	blob    packedBlob // being filled
	running int
	results chan packedBlob
	spare   []byte         // a buffer to reuse
	stored  []announcement // not yet announced
}

type packedBlob struct {
	announcement
	data []byte
	err  error
}

func newPacker(r *replica, size int) *packer {
	return &packer{replica: r, size: size, chunks: make(map[hash]bool), results: make(chan packedBlob, maxPuts)}
}

// add packs a chunk. It fails once any blob has failed.
func (p *packer) add(ctx context.Context, h hash, data []byte) error {
	if p.err != nil || p.chunks[h] {
		return p.err
	}

	b := &p.blob
	start := len(b.data)
	if start+len(data) > minChunk2 { // avoids growing a large blob in steps
		b.data = slices.Grow(b.data, p.size+maxChunk2-start)
	}
	b.data = p.replica.stream.SealPiece(b.data, data, h[:])
	b.Pieces = append(b.Pieces, piece{Hash: h, Length: uint32(len(b.data) - start)})
	p.chunks[h] = true

	if len(b.data) >= p.size || len(b.Pieces) == maxPieces {
		p.put(ctx)
	}

	if len(p.stored) >= announceAfter && p.err == nil {
		p.err = p.announce(ctx)
	}
	return p.err
}

// put starts storing the current blob.
func (p *packer) put(ctx context.Context) {
	if p.running == maxPuts {
		p.collect()
	}

	b := p.blob
	p.blob = packedBlob{data: p.spare}
	p.spare = nil
	p.running++
	go func() {
		b.ID, b.err = p.replica.stream.PutBlob(ctx, b.data)
		p.results <- b
	}()
}

// collect waits for one put.
func (p *packer) collect() {
	b := <-p.results
	p.running--
	p.spare = b.data[:0]
	if b.err == nil {
		p.stored = append(p.stored, b.announcement)
		return
	}

	p.err = cmp.Or(p.err, b.err)
	for _, failed := range b.Pieces {
		delete(p.chunks, failed.Hash)
	}
}

// wait waits for all puts, and returns the blobs that the caller must announce.
func (p *packer) wait() []announcement {
	for p.running > 0 {
		p.collect()
	}
	stored := p.stored
	p.stored = nil
	return stored
}

// flush is like wait, but first stores the current blob. The caller must check p.err.
func (p *packer) flush(ctx context.Context) []announcement {
	if len(p.blob.Pieces) > 0 {
		p.put(ctx)
	}
	return p.wait()
}

func (p *packer) announce(ctx context.Context) error {
	w := newEntryWriter(format2)
	w.addBlobs(p.stored)
	p.stored = nil
	return p.replica.send(ctx, w)
}

// finish stores and announces all chunks.
func (p *packer) finish(ctx context.Context) error {
	p.stored = p.flush(ctx)
	err := p.announce(ctx)
	return cmp.Or(p.err, err)
}
