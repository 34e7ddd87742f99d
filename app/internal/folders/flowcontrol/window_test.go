package flowcontrol

import (
	"context"
	"errors"
	"testing"
	"time"

	"hearth/relay/client"
)

const chunkSize = 512 << 10

var testLimits = Limits{Memory: 48 << 20, Least: MinWindow, Up: 24 << 20, Down: 12 << 20}

// send simulates rounds of requests that fill w, on a connection with a speed in bytes per second.
func send(w *Window, rounds int, speed float64, latency time.Duration) {
	for range rounds {
		n := max(w.RequestSize(), chunkSize)
		requests := (w.Size() + n - 1) / n
		before := w.delivered
		for range requests {
			w.enter(n, true)
		}
		for i := range requests {
			w.leave(n, before, latency+time.Duration(float64((i+1)*n)/speed*float64(time.Second)), nil)
		}
	}
}

func TestWindowFollowsTheLine(t *testing.T) {
	for _, test := range []struct {
		name        string
		speed       float64
		latency     time.Duration
		least, most int64
	}{
		{"home network", 100e6, time.Millisecond, 24 << 20, 24 << 20},
		{"40 Mbit/s", 5e6, 30 * time.Millisecond, 4e6, 6e6},
		{"8 Mbit/s", 1e6, 50 * time.Millisecond, 1e6, 2e6},
		{"2 Mbit/s", 250e3, 100 * time.Millisecond, MinWindow, 1e6},
		{"a relay whose bucket is slow", 20e6, 2 * time.Second, 16e6, 24 << 20},
	} {
		w := NewConnection(testLimits).Up
		send(w, 30, test.speed, test.latency)
		if got := w.Size(); got < test.least || got > test.most {
			t.Errorf("%s: the window holds %d bytes", test.name, got)
		}
	}
}

func TestWindowStartsOver(t *testing.T) {
	for name, disturb := range map[string]func(*Window){
		"outage": func(w *Window) { w.Run(t.Context(), 1, true, func() error { return client.ErrUnavailable }) },
		"pause":  func(w *Window) { w.lastEnd = w.lastEnd.Add(-2 * windowLife) },
	} {
		w := NewConnection(testLimits).Up
		send(w, 30, 100e6, 0)
		disturb(w)
		if got := w.Size(); got != MinWindow {
			t.Errorf("after the %s, the window holds %d bytes", name, got)
		}
	}
}

func TestWindowsDivideTheBudget(t *testing.T) {
	l := NewConnection(testLimits)
	for w, share := range map[*Window]int64{l.Up: 32 << 20, l.Down: 16 << 20} {
		b, err := w.Take(t.Context(), share-1)
		if err != nil {
			t.Fatal(err)
		}
		if other := w.TryTake(2); other != nil {
			t.Fatal("the budget is exceeded")
		}

		w.Release(b)
		if all := w.TryTake(share); all == nil {
			t.Error("the memory has not returned")
		}
	}
}

func TestRampTrailsTheWindow(t *testing.T) {
	w := NewConnection(testLimits).Up
	for range 2 {
		if got := w.RampSize(); got != MinWindow {
			t.Errorf("the ramp starts at %d bytes", got)
		}

		send(w, 3, 100e6, 0)
		if got := w.RampSize(); got <= MinWindow || got > w.Size()/4 {
			t.Errorf("the ramp is at %d bytes, and the window at %d", got, w.Size())
		}

		send(w, 30, 100e6, 0)
		if got := w.RampSize(); got != testLimits.Up {
			t.Errorf("the ramp ends at %d bytes", got)
		}
		w.lastEnd = w.lastEnd.Add(-2 * windowLife)
	}
}

// connectionWith returns a window that has sent for a while, on a connection with a speed in bytes per second.
func connectionWith(speed float64, roundTrip time.Duration) *Window {
	l := NewConnection(testLimits)
	l.Up.noteRoundTrip(roundTrip)
	send(l.Up, 30, speed, roundTrip)
	return l.Up
}

func TestOnlyALongFastLineGetsMore(t *testing.T) {
	for _, test := range []struct {
		name      string
		speed     float64
		roundTrip time.Duration
		requests  int
		round     float64 // in windows
	}{
		{"home network", 100e6, time.Millisecond, RequestsPerWindow, 1},
		{"50 Mbit/s nearby", 6e6, 20 * time.Millisecond, RequestsPerWindow, 1},
		{"50 Mbit/s far away", 6e6, 300 * time.Millisecond, MaxRequests, 2},
		{"256 kbit/s far away", 32e3, 300 * time.Millisecond, RequestsPerWindow, 1},
	} {
		w := connectionWith(test.speed, test.roundTrip)
		round := float64(w.RoundSize()) / float64(w.Size())
		if w.Requests() != test.requests || round < test.round-0.01 || round > test.round+0.01 {
			t.Errorf("%s: a window has %d requests, and a round %.2f windows", test.name, w.Requests(), round)
		}
	}
}

func TestWindowGrowsDuringSlowStart(t *testing.T) {
	const roundTrip = 300 * time.Millisecond
	l := NewConnection(testLimits)
	l.Up.noteRoundTrip(roundTrip)
	w := l.Up

	// One warm connection has shown a low latency. The others need six round trips for each window.
	w.enter(minSample, true)
	w.leave(minSample, 0, roundTrip, nil)
	for range 6 {
		n := w.Size()
		w.enter(n, true)
		w.leave(n, w.delivered, 6*roundTrip, nil)
	}
	if got := w.Size(); got < 8e6 {
		t.Errorf("the window holds %d bytes", got)
	}
}

func TestLongLineKeepsItsRequestsConstant(t *testing.T) {
	for size, want := range map[int64]int{1: MaxRequests, 3 << 20: MaxRequests, 16 << 20: 2} {
		w := connectionWith(6e6, 300*time.Millisecond)
		entered := 0
		for entered < 100 && w.enter(size, false) {
			entered++
		}
		if entered != want {
			t.Errorf("%d requests of %d bytes have entered", entered, size)
		}
	}
}

func TestOnlyASlowRequestShrinksALongWindow(t *testing.T) {
	w := connectionWith(6e6, 300*time.Millisecond)
	size := w.Size()

	w.enter(chunkSize, true)
	w.leave(chunkSize, w.delivered, time.Second, nil)
	if got := w.Size(); got != size {
		t.Errorf("a quick request changes the window from %d to %d bytes", size, got)
	}

	w.enter(chunkSize, true)
	w.leave(chunkSize, w.delivered, time.Minute, nil)
	if w.Size() != MinWindow || w.RoundSize() != MinWindow || w.Requests() != RequestsPerWindow {
		t.Errorf("after a slow request: %d bytes in %d requests, and %d in a round", w.Size(), w.Requests(), w.RoundSize())
	}
}

func TestBurstMakesNoEndlessRound(t *testing.T) {
	l := NewConnection(testLimits)
	l.Up.noteRoundTrip(time.Minute)
	send(l.Up, 1, 100e6, 0)
	if got := l.Up.RoundSize(); got != windowsPerRound*2*MinWindow {
		t.Errorf("a round has %d bytes", got)
	}
}

func TestLongLineIsNotFastAndHasSmallRequests(t *testing.T) {
	w := connectionWith(12e6, 300*time.Millisecond)
	if w.Size() != testLimits.Up || w.IsFast() || w.RequestSize() > w.Size()/MaxRequests*3/4 {
		t.Errorf("a window of %d bytes has requests of %d, and IsFast is %t", w.Size(), w.RequestSize(), w.IsFast())
	}
}

func TestRoundTripFollowsTheNetwork(t *testing.T) {
	w := connectionWith(6e6, time.Millisecond)
	w.Run(t.Context(), 1, true, func() error { return client.ErrUnavailable })
	w.noteRoundTrip(time.Second)
	if w.IsLong() {
		t.Fatal("a router's queue makes the connection long")
	}

	w.lastEnd = w.lastEnd.Add(-2 * windowLife)
	w.noteRoundTrip(80 * time.Millisecond)
	if w.Size() != MinWindow || !w.IsLong() {
		t.Errorf("after a pause, the round trip is %s", w.roundTrip)
	}
}

// A link refuses at once while the relay is unreachable.
func TestFailedRequestIsNoRoundTrip(t *testing.T) {
	l := NewConnection(testLimits)
	l.Up.noteRoundTrip(80 * time.Millisecond)
	err := l.Measure(t.Context(), func(context.Context) error { return client.ErrUnavailable })
	if !errors.Is(err, client.ErrUnavailable) || !l.Up.IsLong() {
		t.Errorf("after %v, the round trip is %s", err, l.Up.roundTrip)
	}
}
