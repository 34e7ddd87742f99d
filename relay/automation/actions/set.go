package actions

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Log is the part of [store.Store] that actions use.
type Log interface {
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
}

// Publisher publishes events; see [automation.Service].
type Publisher interface {
	Publish(ctx context.Context, c automation.Caller, stream string, p automation.Publication) ([]store.Published, error)
}

// Options configures a [Set]. Do needs all fields but Warn and LookupLocal; Check
// needs only Settings.
type Options struct {
	Log     Log
	Publish Publisher

	// Notify durably records a notification. It ignores an ID that it has already
	// recorded.
	Notify func(ctx context.Context, n Notification) error

	// Warn, if set, reports a mistake in a rule that did not stop its run.
	Warn func(ctx context.Context, run *store.RuleRun, warning string)

	// Settings returns the current settings. It is called concurrently, once per attempt,
	// and its result must not be modified afterwards.
	Settings func() Settings

	// LookupLocal, if set, resolves a webhook's .local host by mDNS when the system's
	// resolver cannot.
	LookupLocal func(ctx context.Context, host string) ([]netip.Addr, error)

	Logger  *slog.Logger
	Version string // relay version, for the User-Agent header
}

// Set validates and executes the built-in actions. It is safe for concurrent use.
type Set struct {
	options Options

	mu    sync.Mutex
	cache map[[sha256.Size]byte]*parser // parsed actions, by hash of name and parameters
}

// New returns a Set.
func New(o Options) *Set {
	return &Set{options: o, cache: make(map[[sha256.Size]byte]*parser)}
}

// maxCached bounds the parsed actions. It exceeds the number of rules that
// typically fire together.
const maxCached = 256

// Check validates an action against the current settings without executing it. It returns
// an *UnknownError, or a *rules.InvalidError with paths into the rule.
func (s *Set) Check(a rules.Action) error {
	if err := automation.CheckNotHidden(a); err != nil {
		return err
	}
	_, err := parse(a, new(s.options.Settings()))
	return err
}

// CheckSyntax is like [Set.Check], but accepts any address, program, secret and channel.
func CheckSyntax(a rules.Action) error {
	if err := automation.CheckNotHidden(a); err != nil {
		return err
	}
	_, err := parse(a, nil)
	return err
}

// Do executes one attempt. It returns at most [store.MaxOutput] bytes of JSON, or nil.
// Secrets are redacted from output and errors. An error other than *Failure, such as one
// from ctx or [Task.Save], is transient.
func (s *Set) Do(ctx context.Context, t *Task) (output []byte, err error) {
	p, err := s.parseCached(t.Action)
	if err != nil {
		return nil, err
	}
	a := &attempt{Set: s, Task: t, settings: s.options.Settings()}
	a.redactor = a.settings.redactor()
	if err := a.bindVariables(ctx, p.usedVars); err != nil {
		return nil, err
	}
	return a.do(ctx, p.action)
}

// parseCached caches the result of parse, because compiling expressions is slow. Its
// errors are *Failure.
func (s *Set) parseCached(a rules.Action) (*parser, error) {
	key := sha256.Sum256([]byte(a.Name + "\x00" + rules.Text(a.Params)))
	s.mu.Lock()
	p := s.cache[key]
	s.mu.Unlock()
	if p != nil {
		return p, nil
	}
	p, err := parse(a, nil)
	if _, unknown := err.(*UnknownError); unknown { //nolint:errorlint // parse does not wrap it.
		return nil, permanent("unknown_action", err)
	}
	if err != nil {
		return nil, permanent(invalidParams, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for other := range s.cache {
		if len(s.cache) < maxCached {
			break
		}
		delete(s.cache, other)
	}
	s.cache[key] = p
	return p, nil
}

// invalidParams is the failure reason for parameters that are invalid, or cannot be
// evaluated for the run's events.
const invalidParams = "invalid_params"

// permanent returns a Failure that is not retried.
func permanent(reason string, err error) error {
	return &Failure{Reason: reason, Permanent: true, Err: err}
}

// permanentf is like permanent, with a formatted message.
func permanentf(reason, format string, args ...any) error {
	return permanent(reason, fmt.Errorf(format, args...))
}
