package httpkit

import (
	"context"
	"time"

	"hearth/relay/guard"
	"hearth/relay/protocol"
)

// PageMemory is the number of bytes reserved for reading a page: one entry of the
// maximum size, or half as many bytes in several, plus the store's overhead.
const PageMemory = protocol.MaxBody + 1<<20

// Page is an encoded page and the memory reserved for it.
type Page[T any] struct {
	Value  T
	Chunks [][]byte      // the response body
	Size   int           // total length of Chunks
	Took   time.Duration // spent reading

	memory      int64 // total capacity of Chunks
	reservation *guard.Reservation
	free        func(*T)
}

// Release frees the page and its reservation.
func (p *Page[T]) Release() {
	p.free(&p.Value)
	p.reservation.Release()
}

// ReadPage calls read within the reading budget and moves the result to the sending
// budget. If that is exhausted, it frees the page, waits and reads again. Pages that
// wait for slow clients thus never occupy the reading budget, and cannot block small
// pages. The caller must release the page.
func ReadPage[T any](ctx context.Context, reading, sending guard.Room, read func() (T, [][]byte, error), free func(*T)) (*Page[T], error) {
	p := &Page[T]{free: free}
	if err := p.load(ctx, reading, sending, read); err != nil {
		return nil, err
	}
	if p.reservation != nil {
		return p, nil
	}
	// A large opaque entry exceeds PageMemory when it is rendered as text.
	reservation, err := sending.Reserve(ctx, max(PageMemory, p.memory))
	if err != nil {
		return nil, err
	}
	*p = Page[T]{free: free, reservation: reservation}
	defer func() { reservation.Shrink(p.memory) }() // to 0 if load fails or panics
	if err := p.load(ctx, reading, sending, read); err != nil {
		return nil, err
	}
	return p, nil
}

// load reads the page. If p has no sending reservation and cannot get one
// immediately, load frees the page again and leaves p.reservation nil.
func (p *Page[T]) load(ctx context.Context, reading, sending guard.Room, read func() (T, [][]byte, error)) error {
	scratch, err := reading.Reserve(ctx, PageMemory)
	if err != nil {
		return err
	}
	defer scratch.Release()
	start := time.Now()
	if p.Value, p.Chunks, err = read(); err != nil {
		return err
	}
	p.Took = time.Since(start)
	for _, chunk := range p.Chunks {
		p.Size += len(chunk)
		p.memory += int64(cap(chunk))
	}
	if p.reservation != nil {
		return nil
	}
	if reservation, ok := sending.TryReserve(p.memory); ok {
		p.reservation = reservation
	} else {
		p.free(&p.Value)
		p.Chunks = nil
	}
	return nil
}
