package apptest

import (
	"testing"
	"time"

	"hearth/internal/testutil/waittest"
)

// Eventually polls cond until it is true and fails the test after [Timeout]. It polls
// slowly, because conditions start programs or compare consecutive screenshots.
func Eventually(t *testing.T, what string, cond func() bool) {
	t.Helper()
	waittest.Eventually(t, 100*time.Millisecond, what, cond)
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
const Timeout = waittest.Timeout
