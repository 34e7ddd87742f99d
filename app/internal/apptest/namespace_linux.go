package apptest

import (
	"cmp"
	"os"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

// InNamespace opens a socket in a network namespace, or in the test's if the name is empty.
func InNamespace[T any](namespace string, open func() (T, error)) (socket T, err error) {
	if namespace == "" {
		return open()
	}

	target, err := os.Open("/run/netns/" + namespace)
	if err != nil {
		return socket, err
	}
	defer target.Close()

	runtime.LockOSThread()
	original, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return socket, err
	}
	defer original.Close()

	if err := unix.Setns(int(target.Fd()), unix.CLONE_NEWNET); err != nil {
		return socket, err
	}
	socket, err = open()
	if leaveErr := unix.Setns(int(original.Fd()), unix.CLONE_NEWNET); leaveErr != nil {
		return socket, cmp.Or(err, leaveErr)
	}

	runtime.UnlockOSThread() // after an error, the thread ends with its goroutine
	return socket, err
}

// StartIn starts a test server on the loopback interface of a network namespace.
func StartIn[T any](t *testing.T, namespace string, start func(testing.TB) T) T {
	t.Helper()
	server, err := InNamespace(namespace, func() (T, error) { return start(t), nil })
	if err != nil {
		t.Fatal(err)
	}
	return server
}
