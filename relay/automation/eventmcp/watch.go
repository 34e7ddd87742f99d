package eventmcp

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/internal/base/wake"
	"hearth/relay/automation"
	"hearth/relay/guard"
)

const (
	// maxWatched limits the subscriptions of one session. maxStreams limits the watched
	// streams of all sessions; each costs a goroutine.
	maxWatched = 100
	maxStreams = 200

	// retryDelay is the pause after a read error or an exhausted memory budget.
	retryDelay = time.Second
)

// runEvents lists the event types that report a change to a run.
var runEvents = func() (types []string) {
	for name := range automation.ReservedEvents() {
		if strings.HasPrefix(name, "run_") {
			types = append(types, name)
		}
	}
	return types
}()

// subscribe handles resources/subscribe.
func (h *Handler) subscribe(ctx context.Context, req *mcp.SubscribeRequest) error {
	c, run, _, err := h.findRun(ctx, req.Session, req.Params.URI)
	if err != nil {
		return err
	}
	if err := h.watcher.join(ctx, callerOf(c, req.Session), run, c.budget); err != nil {
		return err
	}
	added, err := h.addSubscription(req.Session.ID(), run)
	if !added {
		h.watcher.leave(run)
	}
	return err
}

// addSubscription records that a session watches a run, and reports whether the
// subscription is new.
func (h *Handler) addSubscription(id string, run runURI) (added bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.sessions[id]
	switch {
	case s == nil || s.watched == nil:
		return false, errNoSession
	case s.watched[run]:
		return false, nil
	case len(s.watched) == maxWatched:
		return false, errTooManyRuns
	}
	s.watched[run] = true
	return true, nil
}

// unsubscribe handles resources/unsubscribe.
func (h *Handler) unsubscribe(_ context.Context, req *mcp.UnsubscribeRequest) error {
	h.mu.Lock()
	run, _ := parseURI(req.Params.URI)
	watched := false
	if s := h.sessions[req.Session.ID()]; s != nil {
		watched = s.watched[run]
		delete(s.watched, run)
	}
	h.mu.Unlock()
	if watched {
		h.watcher.leave(run)
	}
	return nil
}

type streamKey struct {
	space, stream string
}

// runWatcher follows each stream that has subscribed runs, once for all sessions.
type runWatcher struct {
	handler *Handler

	mu      sync.Mutex
	streams map[streamKey]*watchedStream
}

type watchedStream struct {
	stop func()
	runs map[string]int // how many sessions watch each run
}

func newRunWatcher(h *Handler) *runWatcher {
	return &runWatcher{handler: h, streams: make(map[streamKey]*watchedStream)}
}

var errTooManyRuns = errors.New("a session can subscribe to at most 100 runs: unsubscribe from a finished run")

var errTooManyStreams = errors.New("too many streams have subscriptions: try again later, or poll with get_run")

// join adds a subscriber to a run. A stream's first subscriber starts its goroutine.
func (w *runWatcher) join(ctx context.Context, c automation.Caller, run runURI, budget guard.Room) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := streamKey{run.space, run.stream}
	stream := w.streams[key]
	if stream == nil {
		if len(w.streams) == maxStreams {
			return errTooManyStreams
		}
		f := automation.Follower{
			Caller: c, Stream: run.stream, Room: budget, Lead: func(dst []byte, _ int) []byte { return append(dst, '\n') },
			Hello: automation.Hello{Protocol: automation.Protocol, FromHead: true, Types: &runEvents},

			WithoutData: true, // the subscribers get no entries, so this is no fetch
		}
		sub, _, err := w.handler.options.Service.Follow(ctx, f)
		if err != nil {
			return err
		}
		followCtx, stop := context.WithCancel(w.handler.gate.Life())
		stream = &watchedStream{stop: stop, runs: make(map[string]int)}
		w.streams[key] = stream
		w.handler.tasks.Go(func() {
			defer sub.Stop()
			w.follow(followCtx, sub, key)
		})
	}
	stream.runs[run.run]++
	return nil
}

// leave removes a subscriber. A stream's last subscriber stops its goroutine.
func (w *runWatcher) leave(run runURI) {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := streamKey{run.space, run.stream}
	stream := w.streams[key]
	stream.runs[run.run]--
	if stream.runs[run.run] == 0 {
		delete(stream.runs, run.run)
	}
	if len(stream.runs) == 0 {
		stream.stop()
		delete(w.streams, key)
	}
}

// follow notifies subscribers of changed runs until ctx ends.
func (w *runWatcher) follow(ctx context.Context, sub *automation.Subscription, key streamKey) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-sub.News():
		}
		frames, err := sub.Next(ctx)
		if err != nil {
			if !wake.Sleep(ctx, retryDelay) {
				return
			}
			continue
		}
		changed := runsIn(frames)
		sub.Taken(len(frames))
		for run := range changed {
			if w.watches(key, run) {
				uri := runURI{key.space, key.stream, run}.String()
				_ = w.handler.server.ResourceUpdated(ctx, &mcp.ResourceUpdatedNotificationParams{URI: uri}) // best effort
			}
		}
	}
}

func (w *runWatcher) watches(key streamKey, run string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	stream := w.streams[key]
	return stream != nil && stream.runs[run] > 0
}

// runsIn returns the run IDs in newline-separated frames.
func runsIn(frames []byte) map[string]bool {
	runs := make(map[string]bool)
	for line := range bytes.Lines(frames) {
		var frame struct {
			Event struct {
				RunID string `json:"run_id"`
			} `json:"event"`
		}
		if json.Unmarshal(line, &frame) == nil && frame.Event.RunID != "" {
			runs[frame.Event.RunID] = true
		}
	}
	return runs
}
