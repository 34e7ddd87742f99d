package needtest

import (
	"runtime"
	"testing"
)

// recorder notes how a helper ends a test.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Skip(...any)  { r.end("skip") }
func (r *recorder) Fatal(...any) { r.end("fail") }

func (r *recorder) end(outcome string) {
	r.outcome = outcome
	runtime.Goexit()
}

func outcomeOf(t *testing.T, helper func(testing.TB)) string {
	r := &recorder{TB: t, outcome: "run"}
	done := make(chan struct{})
	go func() {
		defer close(done)
		helper(r)
	}()
	<-done
	return r.outcome
}

func TestOnlyTheFullSuiteInCIFails(t *testing.T) {
	for _, test := range []struct{ ci, all, want string }{
		{"", "", "skip"},
		{"true", "", "skip"},
		{"", "1", "skip"},
		{"true", "1", "fail"},
	} {
		t.Setenv("CI", test.ci)
		t.Setenv("HEARTH_TEST_ALL", test.all)

		got := outcomeOf(t, func(t testing.TB) { Missing(t, "needs a tool") })
		if got != test.want {
			t.Errorf("CI=%q HEARTH_TEST_ALL=%q: got %s, want %s", test.ci, test.all, got, test.want)
		}
	}
}

// The run in memory gets only the tests in which the quick run has seen no call of Disk.
func TestDiskFailsInMemory(t *testing.T) {
	t.Setenv("HEARTH_TEST_MEMORY", "1")

	if got := outcomeOf(t, Disk); got != "fail" {
		t.Errorf("got %s, want fail", got)
	}
}

// A plain "go test" as root mounts nothing and creates no namespace.
func TestRootNeedsTheFullSuite(t *testing.T) {
	t.Setenv("CI", "true")
	t.Setenv("HEARTH_TEST_ALL", "")

	if got := outcomeOf(t, Root); got != "skip" {
		t.Errorf("got %s, want skip", got)
	}
}
