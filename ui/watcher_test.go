package ui

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
)

// fakeNotices serves preset notices.
type fakeNotices struct {
	console.Automations
	notices []console.Notice
}

func (r *fakeNotices) Notices(_ context.Context, after uint64) ([]console.Notice, error) {
	i := slices.IndexFunc(r.notices, func(n console.Notice) bool { return n.Number > after })
	if i < 0 {
		return nil, nil
	}
	return r.notices[i:min(i+2, len(r.notices))], nil // a few at a time
}

// Notices are not repeated across polls or restarts, and an attached window skips old
// ones.
func TestNoticesAreReportedOnce(t *testing.T) {
	first, second := time.Now(), time.Now().Add(time.Minute) // relay start times
	for _, attached := range []bool{false, true} {
		s := newFixture(t)
		rules := &fakeNotices{Automations: s.relay.Automations()}
		w := automationPoller{console: rules, attached: attached}
		for i, step := range []struct {
			started time.Time
			numbers []uint64 // available notices
			want    []uint64
		}{
			{first, []uint64{1, 2, 3}, map[bool][]uint64{false: {1, 2, 3}}[attached]},
			{first, []uint64{1, 2, 3}, nil},
			{first, []uint64{1, 2, 3, 4, 5, 6, 7}, []uint64{4, 5, 6, 7}},
			{second, []uint64{1, 2}, []uint64{1, 2}}, // numbering restarts
			{second, []uint64{1, 2}, nil},
		} {
			rules.notices = nil
			for _, n := range step.numbers {
				rules.notices = append(rules.notices, console.Notice{Number: n})
			}
			found, err := w.poll(t.Context(), step.started)
			if err != nil {
				t.Fatal(err)
			}
			var got []uint64
			for _, n := range found.notices {
				got = append(got, n.Number)
			}
			if diff := cmp.Diff(step.want, got); diff != "" {
				t.Errorf("attached %v, poll %d (-want +got):\n%s", attached, i, diff)
			}
		}
	}
}
