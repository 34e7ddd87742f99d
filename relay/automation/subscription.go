package automation

import (
	"context"
	"math"
	"slices"
	"sync"

	"hearth/relay/guard"
)

const (
	// batchSize is the number of bytes sent at a time, unless one frame is larger. It
	// spreads a system call over a few hundred typical frames.
	batchSize = 64 << 10

	// scanSize is the number of bytes read at a time when a filter is set.
	scanSize = 4 * batchSize

	// maxRetained is the number of unsent bytes kept for a stalled client.
	maxRetained = 1 << 10
)

// FrameHeader appends the transport's header for a frame of the given size.
type FrameHeader func(dst []byte, size int) []byte

// Subscription is a client's position in a stream. It produces frames as fast as the
// client consumes them. Only News may be called concurrently with other methods.
type Subscription struct {
	reader // entries up to its position are sent or in frames
	feed   *feed
	pages  guard.Room
	budget guard.Room
	header FrameHeader
	filter filter

	unwatchMoves func()
	fetched      func(position uint64) // receives the position up to which entries are sent or filtered out

	// admit, if not nil, must succeed before the first entry is sent.
	admit func(context.Context) error

	upTo     uint64 // the head in the welcome frame
	complete []byte // the replay_complete frame; nil once sent

	// The batch in flight: its frames, the position before them, and their memory.
	frames   []byte
	from     uint64
	batch    *frameBatch // nil if no batch is in flight
	buffer   *[batchSize]byte
	reserved *guard.Reservation

	sent   int // bytes of the first pending frame that were already sent
	events uint64
}

// frameEnd marks the end of a frame in a batch.
type frameEnd struct {
	at       int    // byte offset
	position uint64 // stream position
	complete bool   // whether the frame is replay_complete
}

// frameBatch is scratch space for assembling frames.
type frameBatch struct {
	ends []frameEnd
	live [][]byte // frames borrowed from the feed
}

// Pools shared by all subscriptions, so that idle ones hold no buffers.
var (
	batchPool  = sync.Pool{New: func() any { return new(frameBatch) }}
	bufferPool = sync.Pool{New: func() any { return new([batchSize]byte) }}
)

// Live reports whether the client has received the whole replay.
func (s *Subscription) Live() bool { return s.complete == nil }

// Events returns the number of events sent.
func (s *Subscription) Events() uint64 { return s.events }

// Begun reports whether a frame is partially sent.
func (s *Subscription) Begun() bool { return s.sent > 0 }

// News returns a channel that is closed when Next has work to do.
func (s *Subscription) News() <-chan struct{} {
	if !s.Live() || s.Begun() {
		return closedChan
	}
	return s.feed.ready(s.at.Seq)
}

// Next returns the next frames with their headers, starting with the rest of a partially
// sent frame. It returns nil if no frames are ready or all were filtered out. It may wait
// for memory, which stays reserved until Taken. Errors come from [store.Store.Page] or
// the context, or are [guard.ErrBusy].
func (s *Subscription) Next(ctx context.Context) ([]byte, error) { return s.next(ctx, math.MaxInt) }

// Rest is like Next, but returns only the rest of a partially sent frame.
func (s *Subscription) Rest(ctx context.Context) ([]byte, error) { return s.next(ctx, 1) }

// next returns at most limit frames.
func (s *Subscription) next(ctx context.Context, limit int) ([]byte, error) {
	s.release()
	s.from, s.batch = s.at.Seq, batchPool.Get().(*frameBatch)
	more := true
	var err error
	if s.Live() {
		more, err = s.fillLive(ctx, limit)
	}
	for need := batchSize; more && need > 0 && err == nil; {
		if err = s.allocBuffer(ctx, need); err != nil {
			break
		}
		if s.Live() {
			need, err = s.fillFromStore(ctx, s.feed.currentHead(), limit)
		} else {
			need, err = s.fillReplay(ctx, limit)
		}
	}
	if err == nil && s.admit != nil && s.at.Seq > 0 {
		if err = s.admit(ctx); err == nil {
			s.admit = nil
		}
	}
	switch {
	case err != nil:
		s.rewind(s.from)
		s.release()
		return nil, err
	case len(s.frames) == 0:
		s.fetched(s.at.Seq)
		s.release()
		return nil, nil
	}
	return s.frames[s.sent:], nil
}

// allocBuffer reserves and allocates size bytes for frames.
func (s *Subscription) allocBuffer(ctx context.Context, size int) error {
	s.freeBuffer()
	reserved, err := s.budget.Reserve(ctx, int64(size))
	if err != nil {
		return err
	}
	s.reserved = reserved
	if size == batchSize {
		s.buffer = bufferPool.Get().(*[batchSize]byte)
		s.frames = s.buffer[:0]
	} else {
		s.frames = make([]byte, 0, size)
	}
	return nil
}

// freeBuffer undoes allocBuffer.
func (s *Subscription) freeBuffer() {
	if s.reserved == nil {
		return
	}
	if s.buffer != nil {
		bufferPool.Put(s.buffer)
	}
	s.reserved.Release()
	s.reserved, s.buffer, s.frames = nil, nil, nil
}

// release frees the batch in flight.
func (s *Subscription) release() {
	s.freeBuffer()
	if s.batch != nil {
		s.batch.ends = s.batch.ends[:0]
		batchPool.Put(s.batch)
		s.batch = nil
	}
}

// fillLive fills the batch from the feed. more reports that the next entry must be read
// from the store instead.
func (s *Subscription) fillLive(ctx context.Context, limit int) (more bool, err error) {
	frames, head, err := s.feed.since(s.batch.live[:0], s.at.Seq, batchSize)
	if len(frames) == 0 || err != nil {
		return head > s.at.Seq, err
	}
	s.batch.live = frames[:0]
	defer clear(frames)
	size := 0
	for _, frame := range frames {
		if s.filter.matches(frame) {
			size += len(frame) + maxHeaderSize
		}
	}
	if size > 0 {
		if err := s.allocBuffer(ctx, size); err != nil {
			return false, err
		}
	}
	for _, frame := range frames {
		if s.filter.matches(frame) {
			s.frames = append(s.header(s.frames, len(frame)), frame...)
			s.endFrame(frameEnd{position: s.at.Seq + 1})
		}
		s.moveTo(s.at.Seq + 1)
		if len(s.batch.ends) == limit {
			break
		}
	}
	return false, nil
}

// fillReplay fills the batch with replayed entries, followed by replay_complete. If the
// first frame does not fit, need is the buffer size it requires.
func (s *Subscription) fillReplay(ctx context.Context, limit int) (need int, err error) {
	if s.at.Seq < s.upTo {
		if need, err = s.fillFromStore(ctx, s.upTo, limit); need > 0 || err != nil {
			return need, err
		}
	}
	if s.at.Seq == s.upTo && len(s.batch.ends) < limit && s.fits(len(s.complete)) {
		s.frames = append(s.header(s.frames, len(s.complete)), s.complete...)
		s.endFrame(frameEnd{position: s.upTo, complete: true})
	}
	return 0, nil
}

// fillFromStore fills the batch with stored entries up to upTo. See fillReplay for need.
func (s *Subscription) fillFromStore(ctx context.Context, upTo uint64, limit int) (need int, err error) {
	reservation, err := s.pages.Reserve(ctx, readReservation)
	if err != nil {
		return 0, err
	}
	defer reservation.Release()
	bytes := batchSize
	if s.filter != nil {
		bytes = scanSize
	}
	read, err := s.read(ctx, upTo, math.MaxInt32, bytes)
	if err != nil {
		return 0, err
	}
	defer read.release()
	for e, err := range read.all() {
		if err != nil {
			return 0, err
		}
		if s.filter.matches(e.head) {
			frame := eventFrame{renderedEntry: e}
			if s.Live() {
				at := s.at
				at.Seq, at.Link = e.seq, e.link
				frame.cursor = at.String()
			}
			size := frame.size()
			if !s.fits(size) {
				return s.sizeNeeded(size), nil
			}
			s.frames = frame.append(s.header(s.frames, size))
			s.endFrame(frameEnd{position: e.seq})
		}
		s.advance(e)
		if e.seq == upTo || len(s.batch.ends) == limit {
			break
		}
	}
	return 0, nil
}

// endFrame records the end of the frame just appended.
func (s *Subscription) endFrame(e frameEnd) {
	e.at = len(s.frames)
	s.batch.ends = append(s.batch.ends, e)
}

// maxHeaderSize is the space reserved for a frame header, in bytes.
const maxHeaderSize = 16

// fits reports whether the buffer can hold another frame.
func (s *Subscription) fits(size int) bool {
	return len(s.frames)+size+maxHeaderSize <= cap(s.frames)
}

// sizeNeeded returns the buffer size for a frame that does not fit, or 0 if the batch has
// other frames to send first.
func (s *Subscription) sizeNeeded(size int) int {
	if len(s.frames) > 0 {
		return 0
	}
	return size + maxHeaderSize
}

// Taken acknowledges that n bytes from Next were sent, and releases the batch so that a
// stalled client holds no reserved memory. After a partial write it returns a copy of the
// next few bytes, which the caller must send before calling Next again.
func (s *Subscription) Taken(n int) (rest []byte) {
	if s.batch == nil {
		return nil // Next returned no frames
	}
	defer s.release()
	n += s.sent
	s.sent = 0
	done := s.from
	start := 0 // offset of the current frame
	for _, end := range s.batch.ends {
		if n < end.at && rest == nil {
			upTo := min(n+maxRetained, end.at)
			rest = slices.Clone(s.frames[n:upTo])
			n = upTo
		}
		if n < end.at {
			s.sent = n - start
			s.rewind(done)
			s.fetched(done)
			return rest
		}
		if end.complete {
			s.complete = nil
		} else {
			s.events++
		}
		done, start = end.position, end.at
	}
	s.fetched(s.at.Seq)
	return rest
}

// rewind moves the subscription back to seq.
func (s *Subscription) rewind(seq uint64) {
	if s.at.Seq != seq {
		s.moveTo(seq)
	}
}

// Stop ends the subscription.
func (s *Subscription) Stop() {
	s.release()
	s.feed.leave()
	s.unwatchMoves()
}
