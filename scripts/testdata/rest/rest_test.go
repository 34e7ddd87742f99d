// Package rest has a test of each kind that the quick run treats differently. Each adds its
// name and its temporary folder to the file $RUNS.
package rest

import (
	"fmt"
	"os"
	"testing"

	"pgregory.net/rapid"

	"hearth/internal/testutil/needtest"
)

func record(t *testing.T) {
	runs, _ := os.ReadFile(os.Getenv("RUNS"))
	if err := os.WriteFile(os.Getenv("RUNS"), fmt.Appendln(runs, t.Name(), os.TempDir()), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestQuick(t *testing.T) {
	record(t)
	t.Log("a passing test's log")
	t.Run("part", func(*testing.T) {})
}

func TestQuickWithLongPart(t *testing.T) {
	record(t)
	t.Run("quick", func(*testing.T) {})
	t.Run("long", func(t *testing.T) { needtest.Long(t, "a reason") })
}

func TestLong(t *testing.T) {
	needtest.Long(t, "a reason")
	record(t)
}

func TestShortened(t *testing.T) {
	record(t)
	t.Run("part", func(t *testing.T) { needtest.Short(t) })
}

func TestProperty(t *testing.T) {
	record(t)
	rapid.Check(t, func(t *rapid.T) { rapid.Bool().Draw(t, "any") })
}

func TestOnDemand(t *testing.T) {
	record(t)
	switch os.Getenv("DEMAND") {
	case "disk":
		needtest.Disk(t)
	case "failure":
		t.Error("the reason of the failure")
	case "panic":
		go panic("the reason of the failure")
		select {}
	}
}
