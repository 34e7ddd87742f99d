// Package relaytest provides a loopback relay and HTTP clients for tests.
package relaytest

import (
	"testing"
	"time"

	"hearth/internal/testutil/waittest"
	"hearth/relay/admin"
)

// T is the part of testing.T that rapid.T also implements.
type T interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// Ref returns a reference to a stream in the default space.
func Ref(name string) admin.StreamRef {
	return admin.StreamRef{Space: "default", Name: name}
}

// Eventually polls done and fails the test if it is still false after
// [waittest.Timeout].
func Eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	waittest.Eventually(t, 10*time.Millisecond, what, done)
}
