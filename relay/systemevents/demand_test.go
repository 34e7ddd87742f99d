package systemevents

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
)

// newDelayingFixture returns a fixture without rules.
func newDelayingFixture(t *testing.T) *fixture {
	f := newFixture(t, automation.StreamsMoved)
	synctest.Wait()
	f.publisher.HasRule = func(string) bool { return false }
	return f
}

// move writes to some streams, and waits until the limits allow a report about each.
func (f *fixture) move(t *testing.T, streams int) {
	t.Helper()
	for i := range streams {
		f.append(t, "default", fmt.Sprint("s", i))
	}
	time.Sleep(3*time.Minute + time.Millisecond)
}

func (f *fixture) wantCount(t *testing.T, want int) {
	t.Helper()
	if got := len(readEvents(t, f.Store, "default")); got != want {
		t.Errorf("got %d events, want %d", got, want)
	}
}

// A follower gets every report, however long it stays.
func TestFollowerKeepsDemand(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := newDelayingFixture(t)
		f.move(t, 1)
		f.move(t, 1)
		f.wantCount(t, 1)

		stop := f.publisher.Watch(t.Context())
		defer stop()
		f.wantCount(t, 2)

		f.publisher.Watch(t.Context())() // another reader comes and goes
		time.Sleep(2 * demandTTL)
		f.move(t, 1)
		f.move(t, 1)
		f.wantCount(t, 4)
	})
}

// No more reports are delayed than a relay that stops can publish.
func TestDelayedReportsSurviveStop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const streams = 2 * burst
		f := newDelayingFixture(t)
		f.move(t, streams)
		f.move(t, streams)
		f.wantCount(t, 2*streams-maxDelayed)

		f.stop()
		f.wantCount(t, 2*streams)
	})
}
