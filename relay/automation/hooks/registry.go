// Package hooks implements incoming webhooks: secret URLs that turn any HTTP request into
// events of one stream.
package hooks

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/store"
)

const (
	// tokenPrefix lets [access.Redact] recognize a token anywhere.
	tokenPrefix = "hook_"

	// tokenSize is the number of random bytes in a new token. The path then has 44 characters, and
	// some devices take only 64. A lookup accepts any length, because older tokens have 32 bytes.
	tokenSize = 16

	// maxHooks keeps the list within one backup record and one response.
	maxHooks = 1000

	// saveInterval is how often each hook's last request is saved.
	saveInterval = time.Minute
)

// The changes that a [Registry] reports.
const (
	Added   = "added"
	Deleted = "deleted"
)

// Store persists hooks and reads their streams.
type Store interface {
	Hooks(ctx context.Context) ([]store.Hook, error)
	PutHooks(ctx context.Context, hooks ...store.Hook) error
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
	Back(ctx context.Context, ref store.Ref, before uint64, limit int) ([]store.Record, error)
}

// Registry implements [admin.Hooks]. It keeps the hooks in memory, so that a lookup never
// reads the database. It is safe for concurrent use.
type Registry struct {
	store    Store
	changed  func(change string, spec admin.HookSpec)
	byDigest sync.Map // access.Digest to *hook; lookups must not wait for mu

	mu    sync.Mutex // held during writes to the store
	hooks []*hook    // oldest first
}

// Open loads the hooks in s. The registry calls changed when a hook is added or deleted.
func Open(ctx context.Context, s Store, changed func(change string, spec admin.HookSpec)) (*Registry, error) {
	stored, err := s.Hooks(ctx)
	if err != nil {
		return nil, err
	}

	r := &Registry{store: s, changed: changed}
	for _, h := range slices.DeleteFunc(stored, store.Hook.Deleted) {
		state, err := decode(h)
		if err != nil {
			return nil, err
		}
		r.insert(newHook(access.Digest(h.Digest), state))
	}
	return r, nil
}

// Describe decodes the stored hooks that are not deleted.
func Describe(stored []store.Hook) ([]admin.Hook, error) {
	list := []admin.Hook{}
	for _, h := range stored {
		if h.Deleted() {
			continue
		}
		state, err := decode(h)
		if err != nil {
			return nil, err
		}
		list = append(list, state.Hook)
	}
	return list, nil
}

func decode(h store.Hook) (state savedState, err error) {
	if err := json.Unmarshal(h.State, &state); err != nil {
		return state, cause.WithHint(fmt.Errorf("a stored hook is corrupt: %w", err), "run hearth verify --repair")
	}
	return state, nil
}

func (r *Registry) insert(h *hook) {
	r.hooks = append(r.hooks, h)
	r.byDigest.Store(h.digest, h)
}

func digestOf(token string) access.Digest { return sha256.Sum256([]byte(token)) }

// find returns the hook whose token is in a URL path, or nil, and the path after the token.
func (r *Registry) find(path string) (h *hook, rest string) {
	path, ok := strings.CutPrefix(path, admin.HookPrefix)
	if !ok {
		return nil, ""
	}

	token, rest, _ := strings.Cut(path, "/")
	value, _ := r.byDigest.Load(digestOf(token))
	h, _ = value.(*hook)
	return h, rest
}

// Accepts reports whether a URL path has the token of a hook.
func (r *Registry) Accepts(path string) bool {
	h, _ := r.find(path)
	return h != nil
}

// PublishesTo reports whether a hook names a stream.
func (r *Registry) PublishesTo(ref store.Ref) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.hooks, func(h *hook) bool { return store.Ref(h.spec.Ref()) == ref })
}

func (r *Registry) index(name string) int {
	return slices.IndexFunc(r.hooks, func(h *hook) bool { return strings.EqualFold(h.spec.Name, name) })
}

// ListHooks implements [admin.Hooks].
func (r *Registry) ListHooks(context.Context) ([]admin.Hook, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]admin.Hook, len(r.hooks))
	for i, h := range r.hooks {
		list[i] = h.snapshot().Hook
	}
	return list, nil
}

// AddHook implements [admin.Hooks].
func (r *Registry) AddHook(ctx context.Context, spec admin.HookSpec) (admin.NewHook, error) {
	spec = withDefaults(spec)
	if err := checkSpec(spec); err != nil {
		return admin.NewHook{}, err
	}
	if s, err := r.store.Stream(ctx, store.Ref(spec.Ref())); err == nil && s.Kind != store.Events {
		return admin.NewHook{}, fmt.Errorf("stream %q holds an app's entries, not events: choose another stream", spec.Stream)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.index(spec.Name) >= 0:
		return admin.NewHook{}, fmt.Errorf("a hook named %q already exists, and its URL stays valid: choose another name, or delete that hook to get a new URL", spec.Name)
	case len(r.hooks) >= maxHooks:
		return admin.NewHook{}, fmt.Errorf("a relay holds at most %d hooks: delete one first", maxHooks)
	}
	var secret [tokenSize]byte
	rand.Read(secret[:])
	token := tokenPrefix + hex.EncodeToString(secret[:])
	state := admin.Hook{HookSpec: spec, Created: time.Now().UTC()}
	h := newHook(digestOf(token), savedState{Hook: state})
	if err := r.store.PutHooks(context.WithoutCancel(ctx), h.record()); err != nil {
		return admin.NewHook{}, err
	}
	r.insert(h)
	r.changed(Added, spec)
	return admin.NewHook{Hook: state, URL: admin.HookPrefix + token}, nil
}

// DeleteHook implements [admin.Hooks]. It disables the URL before it writes to the store,
// so a sender cannot keep its access by filling the disk.
func (r *Registry) DeleteHook(ctx context.Context, name string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := r.index(strings.TrimSpace(name))
	if i < 0 {
		return fmt.Errorf("no hook is named %.80q", access.Redact(name))
	}
	h := r.hooks[i]
	h.grant.End(errUnknown)
	r.byDigest.Delete(h.digest)
	if err := r.store.PutHooks(context.WithoutCancel(ctx), store.Hook{Digest: h.digest[:]}); err != nil {
		return fmt.Errorf("the hook is disabled only until the relay restarts, so delete it again: %w", err)
	}
	r.hooks = slices.Delete(r.hooks, i, i+1)
	r.changed(Deleted, h.spec)
	return nil
}

// Records returns the stored hooks with their last requests, even if these are not saved yet.
func (r *Registry) Records(ctx context.Context) ([]store.Hook, error) {
	records, err := r.store.Hooks(ctx)
	for i, stored := range records {
		var digest access.Digest
		copy(digest[:], stored.Digest) // a damaged row may have a shorter one
		value, _ := r.byDigest.Load(digest)
		if h, ok := value.(*hook); ok {
			records[i] = h.record()
		}
	}
	return records, err
}

// Run saves each hook's last request and each job's result periodically, and when ctx ends.
func (r *Registry) Run(ctx context.Context, logger *slog.Logger) {
	for stopping := false; !stopping; {
		stopping = !wake.Sleep(ctx, saveInterval)
		if !stopping {
			_, _ = r.JobResults(ctx) // keeps each search short; fails only if ctx ends
		}
		if err := r.save(context.WithoutCancel(ctx)); err != nil {
			logger.WarnContext(ctx, "saving hooks failed", "error", err)
		}
	}
}

func (r *Registry) save(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	var records []store.Hook
	for _, h := range r.hooks {
		if h.unsaved.Swap(false) {
			records = append(records, h.record())
		}
	}
	if len(records) == 0 {
		return nil
	}
	return r.store.PutHooks(ctx, records...)
}
