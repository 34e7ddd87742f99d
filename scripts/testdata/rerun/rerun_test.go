// Package rerun fails in the way that $FAILURE names, and records its runs in the file $RUNS.
package rerun

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestMain(m *testing.M) {
	code := m.Run()
	if os.Getenv("FAILURE") == "leak" {
		fmt.Println("found unexpected goroutines")
		code = 1
	}
	os.Exit(code)
}

// record notes that t runs and reports whether it is its first run.
func record(t *testing.T) bool {
	runs, _ := os.ReadFile(os.Getenv("RUNS"))
	if err := os.WriteFile(os.Getenv("RUNS"), fmt.Appendln(runs, t.Name()), 0o600); err != nil {
		t.Fatal(err)
	}
	return !strings.Contains(string(runs), t.Name()+"\n")
}

func TestA(t *testing.T) {
	first := record(t)
	t.Run("sub", func(t *testing.T) {
		switch os.Getenv("FAILURE") {
		case "none", "leak":
		case "always":
			t.Fail()
		default:
			if first {
				t.Fail()
			}
		}
	})
}

func TestAB(t *testing.T) {
	first := record(t)
	switch os.Getenv("FAILURE") {
	case "two":
		if first {
			t.Fail()
		}
	case "panic":
		panic("boom")
	case "exit":
		os.Exit(1)
	case "child race":
		t.Error("stderr:\nWARNING: DATA RACE")
	case "child panic":
		t.Error("stderr:\npanic: boom")
	}
}
