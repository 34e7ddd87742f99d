package problem

import (
	"context"
	"slices"
	"testing"
	"time"

	"hearth/relay/admin"
)

func TestTrialEnd(t *testing.T) {
	now := time.Now()
	demo := admin.Stream{Head: 1, Bytes: 1, CreatedAt: now.Add(-time.Hour)}
	system := admin.Stream{Name: admin.RelayStream, Head: 1000}
	full := admin.Stream{Head: maxTrialEntries - 1, Bytes: maxTrialBytes - 1, CreatedAt: now}
	if left := trialEndOf([]admin.Stream{system, full, demo}, now).Sub(now); left != 23*time.Hour {
		t.Errorf("the trial ends in %v, want 23 hours", left)
	}

	for name, list := range map[string][]admin.Stream{
		"a folder":      {demo, {Blobs: 1, CreatedAt: now}},
		"many entries":  {demo, {Head: maxTrialEntries, CreatedAt: now}},
		"large entries": {demo, {Bytes: maxTrialBytes, CreatedAt: now}},
		"an old stream": {demo, {CreatedAt: now.Add(-trialPeriod)}},
		"a wrong clock": {{CreatedAt: now.AddDate(1, 0, 0)}},
		"many streams":  slices.Repeat([]admin.Stream{demo}, maxTrialStreams+1),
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

func (c *streamCounter) Streams(_ context.Context, _ admin.StreamRef, limit int) ([]admin.Stream, error) {
	c.lists++
	return slices.Repeat([]admin.Stream{{CreatedAt: time.Now()}}, min(c.streams, limit)), nil
}

// A part of the list would replace a linked window's cached list of all streams.
func TestTrialEndReadsNoPartialList(t *testing.T) {
	for streams, wantLists := range map[int]int{maxTrialStreams: 1, maxTrialStreams + 1: 0, 1000: 0} {
		owner := &streamCounter{streams: streams}
		facts := Facts{Overview: admin.Overview{Streams: streams}, Protection: &admin.Protection{State: admin.ProtectionNoBackup}}
		onTrial := !TrialEnd(t.Context(), owner, facts, time.Now()).IsZero()
		if owner.lists != wantLists || onTrial != (wantLists == 1) {
			t.Errorf("%d streams: read %d lists, want %d; on trial: %t", streams, owner.lists, wantLists, onTrial)
		}
	}
}
