package hooks

import (
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// hook is the run-time state of one hook.
type hook struct {
	digest  access.Digest
	spec    admin.HookSpec
	grant   *access.Grant // applies the rate limit; ends when the hook is deleted
	unsaved atomic.Bool

	mu    sync.Mutex
	state savedState
}

// savedState is the JSON of a stored hook.
type savedState struct {
	admin.Hook
	Job jobResult `json:"job,omitzero"`
}

func newHook(digest access.Digest, state savedState) *hook {
	return &hook{digest: digest, spec: state.HookSpec, state: state, grant: access.NewGrant(access.Permissions{Rate: state.Rate})}
}

// admit counts one request against the rate limit.
func (h *hook) admit() error {
	err := h.grant.Admit()
	if e, ok := errors.AsType[*access.RateLimitError](err); ok {
		return &automation.Rejection{
			Type: automation.RateLimited, Retry: e.Retry,
			Message: fmt.Sprintf("this hook is limited to %d requests per minute: retry in %d s", e.Rate, e.Retry),
		}
	}
	return err
}

func (h *hook) snapshot() savedState {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.state
}

func (h *hook) record() store.Hook {
	state, _ := json.Marshal(h.snapshot()) // cannot fail for strings, numbers and current times
	return store.Hook{Digest: h.digest[:], State: state}
}

func (h *hook) setLastEvent(eventType string, p store.Published) {
	event := admin.HookEvent{At: time.Now().UTC(), Type: eventType, Position: p.Seq, Duplicate: p.Duplicate}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.state.LastEvent, h.state.LastRefusal = event, admin.HookRefusal{}
	h.unsaved.Store(true)
}

// recoverLastEvent records an event from the stream, unless the hook knows of a later request.
func (h *hook) recoverLastEvent(event admin.HookEvent) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if event.Position != h.state.LastEvent.Position && event.At.After(h.state.LastEvent.At) {
		h.state.LastEvent = event
		h.unsaved.Store(true)
	}
}

// setJobResult records a search. A job that has never had a result causes no write.
func (h *hook) setJobResult(job jobResult) {
	h.mu.Lock()
	defer h.mu.Unlock()
	hasResult := job.Result != "" || h.state.Job.Result != ""
	if hasResult && h.state.Job != job {
		h.unsaved.Store(true)
	}
	h.state.Job = job
}

func (h *hook) setLastRefusal(message string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.state.LastRefusal = admin.HookRefusal{At: time.Now().UTC(), Message: fmt.Sprintf("%.400s", message)}
	h.unsaved.Store(true)
}
