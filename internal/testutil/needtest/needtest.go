// Package needtest skips a test that lacks a program, a right or the time to run.
//
// Tests skip through this package, so that CI cannot lose a test silently: there, the full
// suite fails instead of skipping. The exceptions are [Target], [Platform], [NoRace], and the tests in
// internal/e2e/compat that do not apply to a release.
package needtest

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"testing"
)

// fullSuite reports whether "make test-all" or a similar target runs the test.
func fullSuite() bool { return os.Getenv("HEARTH_TEST_ALL") != "" }

// Missing ends a test that cannot run on this computer, for the formatted reason. It fails the
// test in CI's full suite, and skips it everywhere else.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	reason := fmt.Sprintf(format, args...)
	if fullSuite() && os.Getenv("CI") == "true" {
		t.Fatal("CI must not skip this test: " + reason)
	}
	t.Skip(reason)
}

// Long skips the test with -short. reason says what makes the test slow.
func Long(t testing.TB, reason string) {
	t.Helper()
	if testing.Short() {
		t.Skip("skipped with -short: " + reason)
	}
}

// Short reports whether the test must do less, because of -short. It logs that, so that
// scripts/internal/testrecord leaves the test in the long run.
func Short(t testing.TB) bool {
	t.Helper()
	if testing.Short() {
		t.Log("shortened with -short")
	}
	return testing.Short()
}

// Disk is for a test that depends on how a disk differs from memory, such as in its reuse of inodes.
// CI then runs the test on a disk too. Call it before anything that can skip the test.
func Disk(t testing.TB) {
	t.Helper()
	if os.Getenv("HEARTH_TEST_MEMORY") != "" {
		t.Fatal("the quick run has not reached needtest.Disk; call it before anything that can skip the test")
	}
	t.Log("this test is about the disk")
}

// Sampled reports whether a random or exhaustive test may run only a fixed sample of its cases.
// CI asks for that, and "make release-check" runs all cases.
func Sampled() bool { return os.Getenv("HEARTH_TEST_SAMPLE") != "" }

// NoRace skips the test under the race detector, for the given reason. The other runs include it.
func NoRace(t testing.TB, reason string) {
	t.Helper()
	if raceEnabled {
		t.Skip("skipped with -race: " + reason)
	}
}

// Program returns the path of a program. It skips the test with -short, which needs only Go.
func Program(t testing.TB, name string) string {
	t.Helper()
	Long(t, "needs "+name)

	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "needs %s, which make test-all provides", name)
	}
	return path
}

// Python returns the path of the Python that has the packages for tests. It skips the test with
// -short.
func Python(t testing.TB) string {
	t.Helper()
	return Env(t, "HEARTH_PYTHON")
}

// Env returns a variable that "make test-all" sets. It skips the test with -short.
func Env(t testing.TB, name string) string {
	t.Helper()
	Long(t, "needs "+name)

	value := os.Getenv(name)
	if value == "" {
		Missing(t, "needs %s, which make test-all sets", name)
	}
	return value
}

// Root is for a test that mounts, creates a namespace or acts as another user. Such a test
// disturbs the tests of other packages, so it runs only in the full suite, which isolates it.
func Root(t testing.TB) {
	t.Helper()
	Long(t, "needs root")

	if !fullSuite() {
		t.Skip("needs root and isolation; run make test-all")
	}
	if os.Geteuid() != 0 {
		Missing(t, "needs root")
	}
}

// Target skips the test, also in CI, if value is empty. Only the given make target supplies it.
func Target(t testing.TB, target, value string) {
	t.Helper()
	if value == "" {
		t.Skip("runs in make " + target)
	}
}

// Platform skips the test, also in CI, on all but the given operating systems.
func Platform(t testing.TB, systems ...string) {
	t.Helper()
	if !slices.Contains(systems, runtime.GOOS) {
		t.Skip("does not apply to " + runtime.GOOS)
	}
}
