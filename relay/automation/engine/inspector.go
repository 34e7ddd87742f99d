package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// maxScanEvents limits the events in one scan. It covers a year at one event every
	// three minutes and takes a few hundred milliseconds.
	maxScanEvents = 200_000

	// maxScanBytes limits the bytes in one scan.
	maxScanBytes = 256 << 20

	// maxEvalTime limits the evaluation time of one scan, excluding reads. A rule
	// that decodes every event of a busy house can reach it.
	maxEvalTime = 3 * time.Second
)

// historyStore is the read-only subset of Store.
type historyStore interface {
	Page(ctx context.Context, r store.Read) (store.Page, error)
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Rules(ctx context.Context, space string) (list []store.Rule, revision uint64, err error)
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]store.Rule, error)
	StandingOf(ctx context.Context, ref store.Ref, rule string) (store.Standing, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
	EachState(ctx context.Context, ref store.Ref, rule string, visit func(store.ScopeState) bool) error
}

// Inspector explains and dry-runs rules by evaluating them against the log without writing
// anything. It implements [automation.RuleInspector].
type Inspector struct {
	historyReader
	now       func() time.Time
	maxDepth  int
	fillAlert func(context.Context, *rules.Rule, store.Ref, automation.Firing) (alert, warning string, err error) // may be nil

	// At most two analyses run at once, to leave CPU for publishers. The owner has a
	// separate slot and never queues behind other clients.
	ownerSlot, sharedSlot chan struct{}
}

// NewInspector returns an inspector that evaluates rules like an engine with the same
// options. Hub and Logger are not used.
func NewInspector(o Options) *Inspector {
	o.MaxDepth = cmp.Or(o.MaxDepth, automation.MaxDepth)
	return &Inspector{
		store: o.Store, now: o.Now, maxDepth: o.MaxDepth, fillAlert: o.PreviewAlert,
		ownerSlot: make(chan struct{}, 1), sharedSlot: make(chan struct{}, 1),
	}
}

// acquire waits for the caller's slot.
func (a *Inspector) acquire(ctx context.Context, c automation.Caller) (release func(), err error) {
	slot := a.sharedSlot
	if c.Owner {
		slot = a.ownerSlot
	}
	select {
	case slot <- struct{}{}:
		return func() { <-slot }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// errBudgetExceeded reports that an analysis reached a byte, time or memory limit.
var errBudgetExceeded = errors.New("analysis limit exceeded")

// errStopScan ends a scan early.
var errStopScan = errors.New("scan stopped")

// scanner reads the events of a stream. All its scans share one byte and time budget.
type scanner struct {
	store     historyStore
	ref       store.Ref
	bytes     int           // read so far
	evalTime  time.Duration // spent on visiting events
	extraTime time.Duration // extends maxEvalTime
}

// scan calls visit for each event in (after, upTo], in order. The event is valid only
// during the call. The error is errBudgetExceeded, or comes from visit or the store.
func (s *scanner) scan(ctx context.Context, after, upTo uint64, visit func(*envelope) error) error {
	for after < upTo {
		page, err := s.store.Page(ctx, store.Read{Ref: s.ref, Behind: after, Entries: int(min(maxBatch, upTo-after)), Bytes: maxRead})
		if err != nil {
			return fmt.Errorf("reading stream %q: %w", s.ref.Name, err)
		}
		start := time.Now()
		err = s.visitPage(page, visit)
		s.evalTime += time.Since(start)
		after = page.Last
		page.Release()
		if err != nil || page.Count == 0 {
			return err
		}
	}
	return nil
}

func (s *scanner) visitPage(page store.Page, visit func(*envelope) error) error {
	start := time.Now()
	for entry, err := range page.All() {
		if err != nil {
			return err
		}
		s.bytes += len(entry.Data)
		if s.bytes > maxScanBytes || s.evalTime+time.Since(start) > maxEvalTime+s.extraTime {
			return errBudgetExceeded
		}
		e, err := readEnvelope(entry.Data)
		if err != nil {
			return err
		}
		if err := visit(e); err != nil {
			return err
		}
	}
	return nil
}

// toFiring converts a firing to its API form.
func toFiring(f rules.Firing, at time.Time) (automation.Firing, error) {
	scope, err := automation.PlainJSON(f.Scope)
	if err != nil {
		return automation.Firing{}, fmt.Errorf("encoding firing scope: %w", err)
	}
	return automation.Firing{FiringID: f.ID, Seq: f.Seq, At: at, Scope: scope, ScopeKey: f.ScopeKey, Matched: f.Matched, Active: f.Active}, nil
}
