package foldermanager

import (
	"flag"
	"os"
	"testing"

	"hearth/internal/testutil/fasttest"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

func TestMain(m *testing.M) {
	if err := os.Setenv("HEARTH_KEYRING", "off"); err != nil {
		panic(err)
	}
	// These tests mostly wait for the manager's timers, so run more of them than there are CPUs.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err)
	}
	m.Run()
}
