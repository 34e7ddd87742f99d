package automation

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"

	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// maxFeedFrames and maxFeedBytes limit the recent frames that a feed buffers. They
	// cover the lag of a fast subscriber; slower ones read from the store.
	maxFeedFrames = 1000
	maxFeedBytes  = 1 << 20

	// readReservation is the most memory that one read needs: one entry of the maximum
	// body size, or half that in several entries, plus store overhead.
	readReservation = protocol.MaxBody + 1<<20
)

// Hub reports new stream heads; see [store.Hub].
type Hub interface {
	Subscribe(refs ...store.Ref) *store.Subscription
}

type feedKey struct {
	ref         store.Ref
	withoutData bool
}

// feedRegistry holds the feeds that have subscribers.
type feedRegistry struct {
	store Store
	hub   Hub
	pages guard.Room

	mu   sync.Mutex
	open map[feedKey]*feed
}

// feed reads and renders each new entry of a stream once, for all its subscribers. A subscription
// is only a position, and a lagging subscriber reads from the store, so it does not delay the others.
type feed struct {
	feeds     *feedRegistry
	key       feedKey
	followers int // guarded by feeds.mu
	cancel    context.CancelFunc

	mu      sync.Mutex
	head    uint64   // entries up to here are in frames or in the store
	frames  [][]byte // one per entry, ending at head
	bytes   int      // total size of frames
	changed chan struct{}
	err     error // set when the feed has failed
}

// join returns the feed for key, starting it if necessary. The caller must call leave.
func (f *feedRegistry) join(key feedKey) *feed {
	f.mu.Lock()
	defer f.mu.Unlock()
	d := f.open[key]
	if d == nil {
		d = &feed{feeds: f, key: key, changed: make(chan struct{})}
		if f.open == nil {
			f.open = make(map[feedKey]*feed)
		}
		f.open[key] = d
		ctx, cancel := context.WithCancel(context.Background())
		d.cancel = cancel
		go d.run(ctx, f.hub.Subscribe(key.ref))
	}
	d.followers++
	return d
}

// leave unsubscribes. The last subscriber stops the feed.
func (d *feed) leave() {
	d.feeds.mu.Lock()
	defer d.feeds.mu.Unlock()
	d.followers--
	if d.followers == 0 {
		d.cancel()
		d.feeds.remove(d)
	}
}

// remove unregisters d, so that the next join starts a new feed. f.mu must be held.
func (f *feedRegistry) remove(d *feed) {
	if f.open[d.key] == d {
		delete(f.open, d.key)
	}
}

// run follows the stream until ctx is canceled or a read fails.
func (d *feed) run(ctx context.Context, sub *store.Subscription) {
	defer sub.Stop()
	defer func() {
		if value := recover(); value != nil {
			d.fail(fmt.Errorf("follow stream %q: panic: %v\n%s", d.key.ref.Name, value, debug.Stack()))
		}
	}()
	r := &reader{store: d.feeds.store, ref: d.key.ref, withoutData: d.key.withoutData}
	for {
		select {
		case <-ctx.Done():
			return
		case <-sub.Woken():
		}
		heads, closed := sub.Take()
		err := store.ErrClosed
		if !closed {
			err = d.catchUp(ctx, r, heads[d.key.ref].Head)
		}
		if err != nil {
			d.fail(err)
			return
		}
	}
}

// catchUp buffers the new entries up to head.
func (d *feed) catchUp(ctx context.Context, r *reader, head uint64) error {
	from := max(d.currentHead(), head-min(head, maxFeedFrames))
	if r.at.Seq != from {
		r.moveTo(from)
	}
	for r.at.Seq < head {
		frames, err := d.render(ctx, r, head)
		if err != nil && !errors.Is(err, guard.ErrBusy) { // retry until memory is available
			return err
		}
		d.add(r.at.Seq, frames)
	}
	return nil
}

// render reads and renders the next batch of entries.
func (d *feed) render(ctx context.Context, r *reader, head uint64) (frames [][]byte, err error) {
	reservation, err := d.feeds.pages.Reserve(ctx, readReservation)
	if err != nil {
		return nil, err
	}
	defer reservation.Release()
	s, err := r.read(ctx, head, maxFeedFrames, maxFeedBytes)
	if err != nil {
		return nil, err
	}
	defer s.release()
	for e, err := range s.all() {
		if err != nil {
			return nil, err
		}
		r.advance(e)
		frame := eventFrame{renderedEntry: e, cursor: r.at.String()}
		if size := frame.size(); size <= maxFeedBytes {
			frames = append(frames, frame.append(make([]byte, 0, size)))
		} else {
			frames = nil // too large to buffer, and the buffer must have no gap
		}
		if e.seq == head {
			break
		}
	}
	return frames, nil
}

// currentHead returns the highest position known to the feed.
func (d *feed) currentHead() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.head
}

// advance raises the head to one that the caller has observed.
func (d *feed) advance(head uint64) { d.add(head, nil) }

// add buffers frames that end at head and wakes the subscribers.
func (d *feed) add(head uint64, frames [][]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if head <= d.head || d.err != nil {
		return
	}
	if first := head - uint64(len(frames)) + 1; first <= d.head {
		frames = frames[d.head+1-first:]
	} else if first > d.head+1 {
		d.frames, d.bytes = nil, 0 // the new frames do not follow the old ones
	}
	d.head = head
	for _, frame := range frames {
		d.bytes += len(frame)
	}
	d.frames = append(d.frames, frames...)
	drop := 0
	for len(d.frames)-drop > maxFeedFrames || d.bytes > maxFeedBytes {
		d.bytes -= len(d.frames[drop])
		d.frames[drop] = nil
		drop++
	}
	d.frames = d.frames[drop:]
	close(d.changed)
	d.changed = make(chan struct{})
}

// fail ends the feed and reports err to its subscribers.
func (d *feed) fail(err error) {
	d.feeds.mu.Lock()
	d.feeds.remove(d)
	d.feeds.mu.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.err = err
	close(d.changed)
}

// closedChan is always ready.
var closedChan = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// ready returns a channel that is closed once the head passes position or the feed fails.
func (d *feed) ready(position uint64) <-chan struct{} {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.head > position || d.err != nil {
		return closedChan
	}
	return d.changed
}

// since appends the buffered frames after position to dst, up to the byte limit but at
// least one. If the next frame is not buffered, it appends none, and the caller must read
// up to head from the store. It returns the feed's error once no entries are left.
func (d *feed) since(dst [][]byte, position uint64, bytes int) (frames [][]byte, head uint64, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.head <= position {
		return dst, d.head, d.err
	}
	lag := d.head - position
	if lag > uint64(len(d.frames)) {
		return dst, d.head, nil
	}
	for i, frame := range d.frames[uint64(len(d.frames))-lag:] {
		bytes -= len(frame)
		if bytes < 0 && i > 0 {
			break
		}
		dst = append(dst, frame)
	}
	return dst, d.head, nil
}
