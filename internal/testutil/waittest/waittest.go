// Package waittest waits for conditions in tests.
package waittest

import (
	"testing"
	"time"
)

// Timeout limits any wait in a test. Only a hang takes this long.
const Timeout = time.Minute

// Eventually calls cond, with a pause of interval between calls, until it returns true. It
// fails the test after [Timeout]; what names the condition in that message.
func Eventually(t testing.TB, interval time.Duration, what string, cond func() bool) {
	t.Helper()
	deadline := time.Now().Add(Timeout)
	for !cond() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %v waiting for: %s", Timeout, what)
		}
		time.Sleep(interval)
	}
}
