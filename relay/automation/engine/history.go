package engine

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// versionInfo holds the fields needed to find the active version of a rule.
type versionInfo struct {
	rule          string
	number        uint64
	at            time.Time
	archived      bool
	active        bool // enabled for the stream
	fromBeginning bool
}

// historyReader reconstructs the past of rules from the store and the log.
type historyReader struct {
	store historyStore

	// installs, if not nil, shares the searches in one stream among the rule versions that were
	// stored together. Its keys are their times in Unix microseconds.
	installs map[int64]*installSearch
}

// search calls visit for the events in (after, upTo] until it returns errStopScan or the
// scan reaches a limit. Neither is an error.
func (h historyReader) search(ctx context.Context, ref store.Ref, after, upTo uint64, visit func(*envelope) error) error {
	sc := scanner{store: h.store, ref: ref}
	err := sc.scan(ctx, after, upTo, visit)
	if errors.Is(err, errStopScan) || errors.Is(err, errBudgetExceeded) {
		return nil
	}
	return err
}

// versions lists the versions of a rule, oldest first.
func (h historyReader) versions(ctx context.Context, ref store.Ref, rule string) (list []versionInfo, err error) {
	const pageSize = 100 // each version can be 64 KiB
	for before := uint64(0); before != 1; {
		page, err := h.store.RuleHistory(ctx, ref.Space, rule, before, pageSize)
		if err != nil {
			return nil, err
		}
		for _, r := range page {
			spec := struct {
				Streams []string `json:"streams"`
				Enabled bool     `json:"enabled"`
				Start   string   `json:"start"`
			}{Enabled: true} // the default
			if err := json.Unmarshal(r.Spec, &spec); err != nil {
				return nil, fmt.Errorf("decoding version %d of rule %.100q: %w", r.Version, rule, err)
			}
			list = append(list, versionInfo{
				rule: rule, number: r.Version, at: r.At, archived: r.Archived,
				active: !r.Archived && spec.Enabled && slices.Contains(spec.Streams, ref.Name), fromBeginning: spec.Start == rules.StartBeginning,
			})
		}
		if len(page) < pageSize {
			break
		}
		before = page[len(page)-1].Version
	}
	slices.Reverse(list)
	return list, nil
}

// version loads and parses a rule version. If parsing fails, it returns both the version
// and the error.
func (h historyReader) version(ctx context.Context, ref store.Ref, e versionInfo) (*version, error) {
	list, err := h.store.RuleHistory(ctx, ref.Space, e.rule, e.number+1, 1)
	if err != nil {
		return nil, err
	}
	v := newVersion(list[0])
	return v, v.err
}

// versionAt returns the index of the version that evaluates events published at the given
// time: the current one if active, or else the next active one. It returns -1 if there is
// none.
func versionAt(list []versionInfo, at time.Time) int {
	current := 0
	for i, e := range list {
		if !e.at.After(at) {
			current = i
		}
	}
	if list[current].archived {
		return -1
	}
	for i := current; i < len(list) && !list[i].archived; i++ {
		if list[i].active {
			return i
		}
	}
	return -1
}

// generation is the period between two resets of a rule.
type generation struct {
	rules.Progress                  // initial progress
	at             time.Time        // start time; zero for the first generation
	resetSeq       uint64           // position of its rule_reset event; 0 for the first generation
	changedAt      uint64           // position of the change that started it; 0 if none
	carried        *json.RawMessage // its initial states, if its rule_reset event has them
}

// firstGeneration returns the rule's initial generation in a stream. ok is false if the
// rule was never active there.
func (h historyReader) firstGeneration(ctx context.Context, stream store.Stream, list []versionInfo) (gen generation, ok bool, err error) {
	var installed time.Time
	for i, e := range list {
		if i == 0 || list[i-1].archived {
			installed = e.at
		}
		switch {
		case !e.active:
			continue
		case e.fromBeginning, !stream.CreatedAt.Before(installed.Truncate(time.Millisecond)) && !inFuture(stream.CreatedAt):
			return gen, true, nil
		}
		if gen.Cursor, err = h.installPosition(ctx, stream, e); err != nil {
			return gen, true, err
		}
		v, err := h.version(ctx, stream.Ref, e)
		if v != nil {
			err = h.startAbsence(ctx, stream, v, &gen.Progress)
		}
		return gen, true, err
	}
	return gen, false, nil
}

// position returns the position of the last event whose timestamp is not after at.
func (h historyReader) position(ctx context.Context, stream store.Stream, at time.Time) (uint64, error) {
	return lastBefore(stream.Head, func(seq uint64) (bool, error) {
		ts, err := h.eventTime(ctx, stream.Ref, seq)
		return ts.After(at), err
	})
}

// writtenBy is like position, but for a reading of the wall clock, which the timestamps may
// lead.
func (h historyReader) writtenBy(ctx context.Context, stream store.Stream, at time.Time) (uint64, error) {
	return lastBefore(stream.Head, func(seq uint64) (bool, error) {
		c, err := h.eventClock(ctx, stream.Ref, seq)
		return c.Written().After(at) && !c.Wall.After(clock.Now()), err // a future write preceded a set-back
	})
}

// inFuture reports whether the wall clock was set back since it showed t.
func inFuture(t time.Time) bool { return t.Sub(clock.Now()) > clock.Tolerance }

// lastBefore returns the last position up to head for which after is false, or 0. It steps
// back from head, so that it prefers the later of two answers if the clock was set back.
func lastBefore(head uint64, after func(seq uint64) (bool, error)) (uint64, error) {
	low, high := head, head
	for step := uint64(1); low > 0; step *= 2 {
		isAfter, err := after(low)
		if err != nil {
			return 0, err
		}
		if !isAfter {
			break
		}
		high = low - 1
		low -= min(low, step)
	}

	for low < high {
		middle := low + (high-low+1)/2
		isAfter, err := after(middle)
		if err != nil {
			return 0, err
		}
		if isAfter {
			high = middle - 1
		} else {
			low = middle
		}
	}
	return low, nil
}

// streamTime converts a past reading of the wall clock to stream time.
func (h historyReader) streamTime(ctx context.Context, stream store.Stream, at time.Time) (time.Time, error) {
	seq, err := h.writtenBy(ctx, stream, at)
	if err != nil || seq == 0 {
		return at, err
	}

	c, err := h.eventClock(ctx, stream.Ref, seq)
	return c.Time(at, c.Mono), err
}

// eventClock returns the stream's clock as an event left it, without a monotonic reading.
func (h historyReader) eventClock(ctx context.Context, ref store.Ref, seq uint64) (clock.Stream, error) {
	ts, err := h.eventTime(ctx, ref, seq)
	if err != nil {
		return clock.Stream{}, err
	}

	record, err := h.store.Record(ctx, ref, seq)
	return clock.Stream{Last: ts, Wall: record.WrittenAt}, err
}

// eventTime returns the timestamp of an event.
func (h historyReader) eventTime(ctx context.Context, ref store.Ref, seq uint64) (at time.Time, err error) {
	sc := scanner{store: h.store, ref: ref}
	err = sc.scan(ctx, seq-1, seq, func(e *envelope) error {
		at = e.Time()
		return nil
	})
	return at, err
}

// backwardRanges yields the ranges (after, end] that cover the last maxScanEvents
// positions up to upTo, newest first.
func backwardRanges(upTo uint64) iter.Seq2[uint64, uint64] {
	const rangeSize = 10_000 // events
	return func(yield func(after, end uint64) bool) {
		for end := upTo; end > 0 && upTo-end < maxScanEvents; end -= min(end, rangeSize) {
			if !yield(end-min(end, rangeSize), end) {
				return
			}
		}
	}
}

// resetBefore returns the generation started by the last reset before seq, or nil.
// truncated reports that the scan hit a limit before the start of the stream.
func (h historyReader) resetBefore(ctx context.Context, ref store.Ref, rule string, seq uint64) (found *generation, truncated bool, err error) {
	sc := scanner{store: h.store, ref: ref}
	reached := seq - 1
	for after, end := range backwardRanges(seq - 1) {
		err = sc.scan(ctx, after, end, func(e *envelope) error {
			gen, err := parseReset(e, rule)
			if gen != nil {
				found = gen
			}
			return err
		})
		if errors.Is(err, errBudgetExceeded) {
			return nil, true, nil
		}
		if err != nil || found != nil {
			return found, false, err
		}
		reached = after
	}
	return nil, reached > 0, nil
}

// nearbyReset returns the generation started by the first reset at or shortly after seq,
// or nil. A generation starts before its rule_reset event, and other events can be
// committed in between.
func (h historyReader) nearbyReset(ctx context.Context, stream store.Stream, rule string, seq uint64) (found *generation, err error) {
	const searchRange = 1000 // events
	err = h.search(ctx, stream.Ref, seq-1, min(stream.Head, seq+searchRange), func(e *envelope) (err error) {
		if found, err = parseReset(e, rule); found != nil {
			return errStopScan
		}
		return err
	})
	return found, err
}

// replayAfter returns the first generation that started after seq and replayed it, or nil
// if there is none within the scan limits.
func (h historyReader) replayAfter(ctx context.Context, stream store.Stream, rule string, seq uint64) (found *generation, err error) {
	err = h.search(ctx, stream.Ref, seq, min(stream.Head, seq+maxScanEvents), func(e *envelope) error {
		gen, err := parseReset(e, rule)
		if gen != nil && gen.Cursor < seq {
			found = gen
			return errStopScan
		}
		return err
	})
	return found, err
}

// parseReset returns the generation that e starts, or nil if e is not a reset of the
// rule.
func parseReset(e *envelope, rule string) (*generation, error) {
	if e.Type != ruleReset {
		return nil, nil
	}
	var event automation.RuleReset
	if err := json.Unmarshal(e.text, &event); err != nil {
		return nil, fmt.Errorf("decoding event %d: %w", e.Seq, err)
	}
	if event.Rule != rule {
		return nil, nil
	}
	p := rules.Progress{Cursor: event.FromSeq, Generation: int(event.Generation), SilentThrough: event.SilentThrough}
	gen := &generation{Progress: p, at: e.Time(), resetSeq: e.Seq, carried: event.Carried}
	if event.Reason == reasonChanged {
		gen.changedAt = event.FromSeq
	}
	return gen, nil
}
