package discovery

import (
	"flag"
	"os"
	"testing"

	"go.uber.org/goleak"
)

// TestMain checks for goroutine leaks. Network tests also re-execute the test binary as a
// host in a namespace.
func TestMain(m *testing.M) {
	if os.Getenv(roleEnv) != "" {
		os.Exit(runRole())
	}
	// These tests mostly wait, so run more of them in parallel than there are CPUs.
	flag.Parse()
	if err := flag.Set("test.parallel", "16"); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}
