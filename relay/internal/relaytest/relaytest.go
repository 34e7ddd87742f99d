// Package relaytest provides a loopback relay and HTTP clients for tests.
package relaytest

import (
	"errors"
	"testing"
	"time"

	"hearth/relay/console"
)

// T is the part of testing.T that rapid.T also implements.
type T interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// Ref returns a reference to a stream in the default space.
func Ref(name string) console.StreamRef {
	return console.StreamRef{Space: "default", Name: name}
}

// Eventually polls done and fails the test if it is still false after a minute.
func Eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// IsError reports whether err wraps an error of type E.
func IsError[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// SkipIfShort skips a slow test, or one that needs system tools, in short mode.
func SkipIfShort(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("skipped in short mode")
	}
}
