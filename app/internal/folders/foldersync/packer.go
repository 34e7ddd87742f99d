package foldersync

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"hearth/app/internal/folders/flowcontrol"
	"hearth/relay/client"
)

const (
	blobSize  = 8 << 20 // bytes at which a blob is full, on a fast connection
	maxPieces = 10_000  // in a blob, so that its announcement fits in an entry

	// Stored blobs are announced without waiting for their versions, once there are
	// announceBlobs or after announceDelay. An interrupted upload resumes from there.
	announceBlobs = 4
	announceDelay = time.Second
)

// packer seals chunks into blobs, and stores them while it fills the next one.
type packer struct {
	replica  *replica
	size     int64             // at which a blob is full, unless the connection is too slow
	onStored func(bytes int64) // receives the size of the content in each blob, on any goroutine
	chunks   map[hash]bool     // added, and not in a blob that failed
	err      error             // the first failure

	blob        packedBlob // being filled
	running     int
	unsent      sync.WaitGroup // the running puts that wait for the window
	results     chan packedBlob
	unannounced []announcement
	announced   time.Time
	firstPut    time.Time // when the first blob was stored
}

type packedBlob struct {
	announcement announcement
	data         []byte
	buffer       *flowcontrol.Buffer // holds data, unless that is small
	size         int64               // at which it is full
	content      int64               // bytes before compression
	stored       time.Time
	err          error
}

// newPacker returns a packer. The caller must call wait.
func newPacker(r *replica, size int64) *packer {
	return &packer{
		replica: r, size: size, onStored: func(int64) {}, chunks: make(map[hash]bool),
		results: make(chan packedBlob, flowcontrol.MaxRequests), announced: time.Now(),
	}
}

// add packs a chunk. It fails once any blob has failed.
func (p *packer) add(ctx context.Context, h hash, data []byte) error {
	if p.err != nil || p.chunks[h] {
		return p.err
	}

	if p.err = p.grow(ctx, len(data)); p.err != nil {
		return p.err
	}

	b := &p.blob
	start := len(b.data)
	b.data = p.replica.stream.SealPiece(b.data, data, h[:])
	b.content += int64(len(data))
	b.announcement.Pieces = append(b.announcement.Pieces, piece{Hash: h, Length: uint32(len(b.data) - start)})
	p.chunks[h] = true

	if int64(len(b.data)) >= b.size || len(b.announcement.Pieces) == maxPieces {
		p.put(ctx)
	}

	due := len(p.unannounced) >= announceBlobs || len(p.unannounced) > 0 && time.Since(p.announced) >= announceDelay
	if due && p.err == nil {
		p.err = p.announce(ctx)
	}
	return p.err
}

// grow prepares the blob for n more bytes. A small blob waits for no memory.
func (p *packer) grow(ctx context.Context, n int) (err error) {
	b := &p.blob
	up := p.replica.connection.Up
	if b.size == 0 {
		b.size = min(p.size, up.RequestSize())
	}
	if b.buffer != nil || len(b.data)+n <= smallBuffer {
		return nil
	}

	const overhead = 1 << 10 // more than that of a piece
	if b.buffer, err = up.Take(ctx, b.size+maxChunk2+overhead); err != nil {
		return err
	}
	b.data = append(b.buffer.Data, b.data...)
	return nil
}

// put starts storing the current blob, unless it is empty.
func (p *packer) put(ctx context.Context) {
	if len(p.blob.announcement.Pieces) == 0 {
		return
	}

	for p.running >= p.replica.connection.Up.Requests() || len(p.results) > 0 {
		p.collect()
	}

	b := p.blob
	p.blob = packedBlob{}
	p.running++
	p.unsent.Add(1)
	markSent := sync.OnceFunc(p.unsent.Done)
	go func() {
		defer markSent()

		r := p.replica
		b.err = r.request(ctx, r.connection.Up, int64(len(b.data)), func() (err error) {
			markSent()
			b.announcement.ID, err = r.stream.PutBlob(ctx, b.data)
			return err
		})
		r.connection.Up.Release(b.buffer)
		if b.err == nil {
			p.onStored(b.content)
		}
		p.results <- packedBlob{announcement: b.announcement, stored: time.Now(), err: b.err}
	}()
}

// putRest starts storing the current blob, and waits until all puts have entered the window.
// It returns the first failure so far.
func (p *packer) putRest(ctx context.Context) error {
	p.put(ctx)
	p.unsent.Wait()

	for len(p.results) > 0 {
		p.collect()
	}
	return p.err
}

// collect waits for one put.
func (p *packer) collect() {
	b := <-p.results
	p.running--
	if b.err == nil {
		p.unannounced = append(p.unannounced, b.announcement)
		p.firstPut = cmp.Or(p.firstPut, b.stored)
		return
	}

	p.err = cmp.Or(p.err, b.err)
	p.forget(b)
}

func (p *packer) forget(b packedBlob) {
	for _, failed := range b.announcement.Pieces {
		delete(p.chunks, failed.Hash)
	}
}

// wait drops the current blob, waits for all puts, and returns the blobs that the caller must announce.
func (p *packer) wait() []announcement {
	p.forget(p.blob)
	p.replica.connection.Up.Release(p.blob.buffer)
	p.blob = packedBlob{}

	for p.running > 0 {
		p.collect()
	}
	stored := p.unannounced
	p.unannounced = nil
	return stored
}

// flush is like wait, but first stores the current blob. The caller must check p.err.
func (p *packer) flush(ctx context.Context) []announcement {
	p.put(ctx)
	return p.wait()
}

func (p *packer) announce(ctx context.Context) error {
	w := newEntryWriter(format2)
	w.addBlobs(p.unannounced)
	p.unannounced = nil
	p.announced = time.Now()

	err := p.replica.send(ctx, w)
	if errors.Is(err, client.ErrUnavailable) && p.replica.patience > 0 { // the client's queue keeps them
		return nil
	}
	return err
}

// finish stores and announces all chunks.
func (p *packer) finish(ctx context.Context) error {
	p.unannounced = p.flush(ctx)
	err := p.announce(ctx)
	return cmp.Or(p.err, err)
}
