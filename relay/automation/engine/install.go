package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"hearth/relay/store"
)

// installRange limits the events in which a rule_installed event is searched. The events of one
// commit come first unless the clock was slow.
const installRange = 1000

// versionID names a rule version in a rule_installed event.
type versionID struct {
	Rule    string `json:"rule"`
	Version uint64 `json:"version"`
}

// installSearch finds the rule_installed events of the rule versions that were stored at one time.
type installSearch struct {
	after, upTo uint64 // the positions that are not searched yet
	found       map[versionID]uint64
	written     *uint64 // position of the last event by that time; nil until needed
}

// installPosition returns the position after which a rule starts in an existing stream.
// That is its rule_installed event or, if it was installed through another stream, the
// last event published by then. The rule thus sees all later events despite restarts and
// clock changes.
func (h historyReader) installPosition(ctx context.Context, stream store.Stream, e versionInfo) (after uint64, err error) {
	s, shared := h.installs[e.at.UnixMicro()]
	if !shared {
		s, err = h.newInstallSearch(ctx, stream, e.at)
		if err != nil {
			return 0, err
		}
	}

	// Most versions are stored alone, so only a second rule makes the search read its whole range.
	id := versionID{Rule: e.rule, Version: e.number}
	err = h.search(ctx, stream.Ref, s.after, s.upTo, func(event *envelope) error {
		if err := s.add(event); err != nil {
			return err
		}
		if !shared && s.found[id] > 0 {
			return errStopScan
		}
		return nil
	})
	if err != nil || s.found[id] > 0 {
		return s.found[id], err
	}

	if s.written == nil {
		written, err := h.writtenBy(ctx, stream, e.at)
		if err != nil {
			return 0, err
		}
		s.written = &written
	}
	return *s.written, nil
}

// newInstallSearch starts the search for the versions that were stored at the given time.
func (h historyReader) newInstallSearch(ctx context.Context, stream store.Stream, at time.Time) (*installSearch, error) {
	before, err := h.writtenBy(ctx, stream, at.Truncate(time.Millisecond).Add(-time.Microsecond)) // write times are truncated too
	if err != nil {
		return nil, err
	}

	s := &installSearch{after: before, upTo: min(stream.Head, before+installRange), found: make(map[versionID]uint64)}
	if h.installs != nil {
		h.installs[at.UnixMicro()] = s
	}
	return s, nil
}

// add records the next event of the search.
func (s *installSearch) add(event *envelope) error {
	s.after = event.Seq
	if event.Type != ruleInstalled {
		return nil
	}

	var id versionID
	if err := json.Unmarshal(event.text, &id); err != nil {
		return fmt.Errorf("decoding event %d: %w", event.Seq, err)
	}
	s.found[id] = event.Seq
	return nil
}
