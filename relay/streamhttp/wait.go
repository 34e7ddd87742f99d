package streamhttp

import (
	"context"
	"net/http"
	"runtime"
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
}

// wait responds as soon as a watched stream differs from the client's cursor ("Long poll").
func (x *request) wait() error {
	if err := x.poll(); err != nil {
		return err
	}

	// One append can wake thousands of polls. Let them all respond before net/http prepares this
	// connection for its next request.
	_ = http.NewResponseController(x.w).Flush()
	runtime.Gosched()
	return nil
}

// poll waits for a change and writes the response, without flushing it.
func (x *request) poll() error {
	w, err := parseWait(x.client.Space, x.r.URL.RawQuery)
	if err != nil {
		return err
	}

	// The authenticator cancels the request when the grant ends. Watching only counts the
	// poll in the key's usage.
	unwatch := x.client.Grant.Watch(func() {})
	defer unwatch()

	start := time.Now()
	heads, err := x.blockingWait(x.r.Context(), w)
	if err != nil {
		return err
	}

	// A change can arrive before the cancellation does.
	if err := x.client.Grant.Err(); err != nil {
		return err
	}

	// Keep the client from sending its next poll on a connection that is about to close.
	if x.handler.options.Closing() {
		x.w.Header().Set("Connection", "close")
	}

	x.handler.options.Observer.Waited(x.r.Context(), x.client, len(w.watches), len(heads), time.Since(start))
	// A client that misses the response polls again.
	_ = x.send(http.StatusOK, protocol.Encode(protocol.Heads{Heads: heads}))
	return nil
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

// blockingWait returns when a stream changes, the timeout expires or the hub closes. The
// error comes from the store or from ctx.
func (x *request) blockingWait(ctx context.Context, w *waiter) ([]protocol.Head, error) {
	h := x.handler
	h.options.Observer.Waiting(1)
	defer h.options.Observer.Waiting(-1)

	// Subscribe before loading, so that no change is missed.
	sub := h.options.Hub.Subscribe(w.refs...)
	defer sub.Stop()
	if err := w.load(ctx, h.options.Store); err != nil {
		if _, closed := sub.Take(); closed {
			return []protocol.Head{}, nil
		}
		return nil, err
	}
	x.noteCurrent(w)

	heads := w.changed()
	if len(heads) > 0 || w.timeout == 0 {
		return heads, nil
	}

	timer := time.NewTimer(w.timeout)
	defer timer.Stop()
	for {
		select {
		case <-sub.Woken():
			updates, closed := sub.Take()
			w.apply(updates)
			if heads := w.changed(); len(heads) > 0 || closed {
				return heads, nil
			}
		case <-timer.C:
			return heads, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// noteCurrent reports the cursors that are at their stream's head. Any other cursor leads to a
// read, which also verifies its link. This happens before the wait, so that waking costs no more.
func (x *request) noteCurrent(w *waiter) {
	polled := x.handler.options.Polled
	if polled == nil || !x.isDevice() {
		return
	}

	for i, state := range w.states {
		if state.Exists() && !state.Differs(w.watches[i].Cursor) {
			polled(x.client.Key, w.refs[i], state.Stream, state.Head)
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
