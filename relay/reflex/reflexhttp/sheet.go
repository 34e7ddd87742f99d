package reflexhttp

import (
	"context"
	"time"

	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/reflex"
)

// pageRoom is how much memory a page may take while it is read: one envelope as
// large as a body, or half as many bytes in several, with what the store reads
// around them.
const pageRoom = protocol.MaxBody + 1<<20

// sheet is a page in memory.
type sheet struct {
	page reflex.Page
	size int // of all pieces together
	held int // the memory that they take
	took time.Duration
	room *guard.Reservation
}

// release gives back the memory of the page.
func (s *sheet) release() {
	s.page.Release()
	s.room.Release()
}

// reader reads a page for a caller.
type reader func(context.Context, reflex.Caller) (reflex.Page, error)

// page reads a page and makes room for it to be sent. Where there is none, it is
// let go and read again once there is: room to read is never held by pages that
// stand behind slow clients.
func (x *request) page(ctx context.Context, read reader) (*sheet, error) {
	s, err := x.fetch(ctx, read)
	if err != nil {
		return nil, err
	}
	sending := x.handler.options.Sending.Share(x.r)
	reservation, ok := sending.TryReserve(int64(s.held))
	if ok {
		s.room.Release()
		s.room = reservation
		return s, nil
	}
	s.release()
	// That of the one large entry that there may be takes more in text.
	if reservation, err = sending.Reserve(ctx, max(pageRoom, int64(s.held))); err != nil {
		return nil, err
	}
	if s, err = x.fetch(ctx, read); err != nil {
		reservation.Release()
		return nil, err
	}
	reservation.Shrink(int64(s.held))
	s.room.Release()
	s.room = reservation
	return s, nil
}

// fetch reads a page, in the room for reading.
func (x *request) fetch(ctx context.Context, read reader) (s *sheet, err error) {
	reservation, err := x.handler.options.Pages.Reserve(ctx, pageRoom)
	if err != nil {
		return nil, err
	}
	defer func() {
		if s == nil {
			reservation.Release() // also where something panics
		}
	}()
	start := time.Now()
	page, err := read(ctx, callerOf(x.client))
	if err != nil {
		return nil, err
	}
	s = &sheet{page: page, took: time.Since(start), room: reservation}
	for _, piece := range page.Pieces {
		s.size += len(piece)
		s.held += cap(piece)
	}
	return s, nil
}
