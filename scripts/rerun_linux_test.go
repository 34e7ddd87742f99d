package scripts

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

func TestRerun(t *testing.T) {
	needtest.Long(t, "links a test program for each run")
	for _, c := range []struct {
		failure string // see testdata/rerun
		flag    string
		runs    string
		passes  bool
	}{
		{failure: "none", runs: "TestA TestAB", passes: true},
		{failure: "one", runs: "TestA TestAB TestA", passes: true},
		{failure: "two", runs: "TestA TestAB TestA TestAB", passes: true},
		{failure: "always", runs: "TestA TestAB TestA"},
		{failure: "panic", runs: "TestA TestAB"},
		{failure: "exit", runs: "TestA TestAB"},
		{failure: "leak", runs: "TestA TestAB"},
		{failure: "child race", runs: "TestA TestAB"},
		{failure: "child panic", runs: "TestA TestAB"},
		{failure: "build", flag: "-gcflags=-lang=go1.0.x"},
	} {
		t.Run(c.failure, func(t *testing.T) {
			log := filepath.Join(t.TempDir(), "runs")
			cmd := exec.Command("./rerun.sh", "go", "test", "-trimpath", "-vet=off", "-count=1", "./testdata/rerun")
			cmd.Args = append(cmd.Args, strings.Fields(c.flag)...)
			cmd.Env = append(os.Environ(), "FAILURE="+c.failure, "RUNS="+log)
			out, err := cmd.CombinedOutput()
			if passed := err == nil; passed != c.passes {
				t.Errorf("passed = %t, want %t\n%s", passed, c.passes, out)
			}

			data, err := os.ReadFile(log)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				t.Fatal(err)
			}
			runs := strings.Fields(string(data))
			if got := strings.Join(runs, " "); got != c.runs {
				t.Errorf("ran %q, want %q\n%s", got, c.runs, out)
			}
			if shown, want := strings.Contains(string(out), "RERUN: TestA"), len(runs) > 2; shown != want {
				t.Errorf("rerun shown = %t, want %t\n%s", shown, want, out)
			}
		})
	}
}
