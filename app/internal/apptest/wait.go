package apptest

import (
	"testing"
	"time"
)

// Eventually polls cond until it is true and fails the test after [Timeout].
func Eventually(t *testing.T, what string, cond func() bool) {
	t.Helper()
	for end := time.Now().Add(Timeout); !cond(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// WantSignal waits for a signal on changed.
func WantSignal(t *testing.T, changed <-chan struct{}) {
	t.Helper()
	select {
	case <-changed:
	case <-time.After(Timeout):
		t.Error("timed out waiting for a change signal")
	}
}

// Timeout limits any wait in a test. Only a hang takes this long.
const Timeout = time.Minute
