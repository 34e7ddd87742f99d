package problem

import (
	"context"
	"slices"
	"testing"
	"time"

	"hearth/internal/admin"
	"hearth/relay/console"
)

func TestTrialEnd(t *testing.T) {
	now := time.Now()
	demo := console.Stream{Head: 1, Bytes: 1, CreatedAt: now.Add(-time.Hour)}
	system := console.Stream{StreamRef: console.StreamRef{Name: console.RelayStream}, Head: 1000}
	full := console.Stream{Head: maxTrialEntries - 1, Bytes: maxTrialBytes - 1, CreatedAt: now}
	if left := trialEndOf([]console.Stream{system, full, demo}, now).Sub(now); left != 23*time.Hour {
		t.Errorf("the trial ends in %v, want 23 hours", left)
	}

	for name, list := range map[string][]console.Stream{
		"a folder":      {demo, {Blobs: 1, CreatedAt: now}},
		"many entries":  {demo, {Head: maxTrialEntries, CreatedAt: now}},
		"large entries": {demo, {Bytes: maxTrialBytes, CreatedAt: now}},
		"an old stream": {demo, {CreatedAt: now.Add(-trialPeriod)}},
		"a wrong clock": {{CreatedAt: now.AddDate(1, 0, 0)}},
		"many streams":  slices.Repeat([]console.Stream{demo}, maxTrialStreams+1),
	} {
		if !trialEndOf(list, now).IsZero() {
			t.Errorf("a relay with %s is on trial", name)
		}
	}
}

// streamCounter counts the lists that are read from a relay whose streams are all new.
type streamCounter struct {
	admin.Owner
	streams, lists int
}

func (c *streamCounter) Streams(_ context.Context, _ console.StreamRef, limit int) ([]console.Stream, error) {
	c.lists++
	return slices.Repeat([]console.Stream{{CreatedAt: time.Now()}}, min(c.streams, limit)), nil
}

// A part of the list would replace a linked window's cached list of all streams.
func TestTrialEndReadsNoPartialList(t *testing.T) {
	for streams, wantLists := range map[int]int{maxTrialStreams: 1, maxTrialStreams + 1: 0, 1000: 0} {
		owner := &streamCounter{streams: streams}
		facts := Facts{Overview: console.Overview{Streams: streams}, HasData: true}
		onTrial := !TrialEnd(t.Context(), owner, facts, time.Now()).IsZero()
		if owner.lists != wantLists || onTrial != (wantLists == 1) {
			t.Errorf("%d streams: read %d lists, want %d; on trial: %t", streams, owner.lists, wantLists, onTrial)
		}
	}
}
