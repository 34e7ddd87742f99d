package foldersync

import (
	"testing"
	"time"

	"hearth/relay/client"
)

// send simulates rounds of requests that fill w, on a line with a speed in bytes per second.
func send(w *window, rounds int, speed float64, latency time.Duration) {
	for range rounds {
		n := max(w.requestSize(), normalChunk2)
		requests := (w.size() + n - 1) / n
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
		{"2 Mbit/s", 250e3, 100 * time.Millisecond, minWindow, 1e6},
		{"a relay whose bucket is slow", 20e6, 2 * time.Second, 16e6, 24 << 20},
	} {
		w := newLine(minWindow).up
		send(w, 30, test.speed, test.latency)
		if got := w.size(); got < test.least || got > test.most {
			t.Errorf("%s: the window holds %d bytes", test.name, got)
		}
	}
}

func TestWindowStartsOver(t *testing.T) {
	for name, disturb := range map[string]func(*window){
		"outage": func(w *window) { w.run(t.Context(), 1, true, func() error { return client.ErrUnavailable }) },
		"pause":  func(w *window) { w.lastEnd = w.lastEnd.Add(-2 * windowLife) },
	} {
		w := newLine(minWindow).up
		send(w, 30, 100e6, 0)
		disturb(w)
		if got := w.size(); got != minWindow {
			t.Errorf("after the %s, the window holds %d bytes", name, got)
		}
	}
}

func TestBuffersShareTheBudget(t *testing.T) {
	l := newLine(minWindow)
	b, err := l.up.take(t.Context(), lineMemory-1)
	check(t, err)
	if other := l.down.tryTake(2); other != nil {
		t.Fatal("the budget is exceeded")
	}

	l.up.release(b)
	if other := l.down.tryTake(2); other == nil {
		t.Error("the memory has not returned")
	}
}
