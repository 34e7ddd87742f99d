package streamhttp

import (
	"context"
	"slices"
	"time"

	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// waiter is the state of a long poll. It is small because there may be 10,000 of them;
// stream names share memory with the query string.
type waiter struct {
	timeout time.Duration // 0 responds immediately
	watches []protocol.Watch
	refs    []store.Ref   // parallel to watches
	states  []store.State // parallel to watches

	start   time.Time
	timer   *time.Timer
	sub     *store.Subscription
	unwatch func()
}

// wait responds as soon as a watched stream differs from the client's cursor ("Long poll").
//
// One append can wake thousands of polls. So a poll responds first, and lets the others respond,
// before it cleans up and net/http prepares the connection for its next request.
//
// The steps are functions of their own, so that this frame stays small. net/http needs most of a
// stack of 8 KiB to write a header, and doubling the stacks would take as long as the writes.
func (x *request) wait() error {
	w, err := parseWait(x.client.Space, x.r.URL.RawQuery)
	if err != nil {
		return err
	}

	x.beginWait(w)
	defer x.endWait(w)

	heads, err := x.awaitHeads(w)
	if err != nil {
		return err
	}

	// A change can arrive before the cancellation does.
	if err := x.client.Grant.Err(); err != nil {
		return err
	}

	x.sendHeads(heads)
	w.sub.Yield()
	x.recordWait(w, len(heads))
	return nil
}

// beginWait subscribes before the heads are loaded, so that no change is missed.
func (x *request) beginWait(w *waiter) {
	w.start = time.Now()
	w.timer = time.NewTimer(w.timeout)
	w.sub = x.handler.options.Hub.Subscribe(w.refs...)

	// The authenticator cancels the request when the grant ends. Watching only counts the
	// poll in the key's usage.
	w.unwatch = x.client.Grant.Watch(func() {})
	x.prepareAnswer()
}

// endWait undoes beginWait.
func (x *request) endWait(w *waiter) {
	w.timer.Stop()
	w.sub.Stop()
	w.unwatch()
}

// recordWait reports a poll that has responded with the given number of heads.
func (x *request) recordWait(w *waiter, differ int) {
	x.handler.options.Observer.Waited(x.r.Context(), x.client, len(w.watches), differ, time.Since(w.start))
}

func parseWait(space, rawQuery string) (*waiter, error) {
	q := httpkit.ParseQuery(rawQuery, "watch", "timeout")
	q.AllowPlus = true // as in other v1 relays
	seconds := q.Uint("timeout", uint64(protocol.DefaultWait/time.Second), 0, uint64(protocol.MaxWait/time.Second))
	if err := q.Err(); err != nil {
		return nil, err
	}
	watches := q.Values["watch"]
	if len(watches) == 0 || len(watches) > protocol.MaxWatches {
		return nil, errorf(protocol.BadRequest, "a wait must watch 1 to %d streams, got %d", protocol.MaxWatches, len(watches))
	}
	w := &waiter{
		timeout: time.Duration(seconds) * time.Second,
		watches: make([]protocol.Watch, len(watches)),
		refs:    make([]store.Ref, len(watches)),
	}
	for i, text := range watches {
		watch, err := protocol.ParseWatch(text)
		if err != nil {
			return nil, errorf(protocol.BadRequest, "invalid watch %.80q: %v", text, err)
		}
		ref := store.Ref{Space: space, Name: string(watch.Stream)}
		if slices.Contains(w.refs[:i], ref) {
			return nil, errorf(protocol.BadRequest, "stream %q is watched twice", watch.Stream)
		}
		w.watches[i], w.refs[i] = watch, ref
	}
	return w, nil
}

// awaitHeads returns when a stream changes, the timeout expires or the hub closes. The
// error comes from the store or from the request's context.
func (x *request) awaitHeads(w *waiter) ([]protocol.Head, error) {
	options := &x.handler.options
	options.Observer.Waiting(1)
	defer options.Observer.Waiting(-1)

	ctx := x.r.Context()
	if err := w.load(ctx, options.Store); err != nil {
		if _, closed := w.sub.Take(); closed {
			return []protocol.Head{}, nil
		}
		return nil, err
	}
	x.noteCursors(w)

	heads := w.changed()
	for len(heads) == 0 {
		updates, done := w.sub.Wait(ctx, w.timer.C)
		w.apply(updates)
		heads = w.changed()
		if done {
			return heads, ctx.Err()
		}
	}
	return heads, nil
}

// noteCursors reports the cursors that fit their stream's identity and head. This happens before
// the wait, so that waking costs no more.
func (x *request) noteCursors(w *waiter) {
	for i, state := range w.states {
		c := w.watches[i].Cursor
		if c != nil && c.Stream == state.Stream && c.Seq <= state.Head {
			x.handler.options.Observer.Polled(x.r, x.client, w.refs[i], *c, state.Head)
		}
	}
}

// load reads the heads of the watched streams.
func (w *waiter) load(ctx context.Context, s Store) error {
	names := make([]string, len(w.refs))
	for i, ref := range w.refs {
		names[i] = ref.Name
	}
	var err error
	w.states, err = s.Heads(ctx, w.refs[0].Space, names)
	return err
}

// apply merges new heads. A notification may be older than the state that load read.
func (w *waiter) apply(updates map[store.Ref]store.State) {
	for i, ref := range w.refs {
		state, ok := updates[ref]
		if ok && (state.Stream != w.states[i].Stream || state.Head > w.states[i].Head) {
			w.states[i] = state
		}
	}
}

// changed returns the streams that differ from the client's cursors, in request order.
func (w *waiter) changed() []protocol.Head {
	heads := []protocol.Head{}
	for i, watch := range w.watches {
		state := w.states[i]
		if !state.Differs(watch.Cursor) {
			continue
		}
		head := protocol.Head{Stream: watch.Stream, Head: state.Head}
		if state.Exists() {
			head.ID = &state.Stream
		}
		heads = append(heads, head)
	}
	return heads
}
