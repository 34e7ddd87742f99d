package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"hearth/internal/testutil/needtest"
)

const restPackage = "scripts/testdata/rest"

// runQuick runs "make test" on testdata/rest, and returns the folder of its record.
func runQuick(t *testing.T, flags, demand string) (record, output string, err error) {
	record = t.TempDir()
	earlier := filepath.Join(record, "hearth", restPackage) // a record of an earlier run must not count
	if err := os.CopyFS(earlier, fstest.MapFS{"complete": {}, "disk": {Data: []byte(".")}, "skip": {Data: []byte(".")}}); err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command("make", "-C", "..", "test", "PKG=-count=1 "+flags+" ./"+restPackage, "RECORD="+record)
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", "HEARTH_TEST_MEMORY=", "DEMAND="+demand, "RUNS="+filepath.Join(t.TempDir(), "runs"))
	out, err := cmd.CombinedOutput()
	return record, string(out), err
}

func TestRest(t *testing.T) {
	needtest.Program(t, "make")
	script, err := filepath.Abs("test-rest.sh")
	if err != nil {
		t.Fatal(err)
	}

	const partial = "TestQuickWithLongPart TestLong TestShortened TestProperty"
	for name, c := range map[string]struct {
		flags, demand    string // of the quick run
		onDisk, inMemory string // the tests of the long run
	}{
		"each kind":             {inMemory: partial},
		"about the disk":        {demand: "disk", onDisk: "TestOnDemand", inMemory: partial},
		"unknown to the record": {flags: "-run=TestOnDemand", inMemory: "TestQuick " + partial},
		"no test has run":       {flags: "-run=Nothing", inMemory: "TestQuick " + partial + " TestOnDemand"},
		"failed package":        {demand: "failure", onDisk: "TestQuick " + partial + " TestOnDemand"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			record, out, err := runQuick(t, c.flags, c.demand)
			if (err != nil) != (c.demand == "failure") {
				t.Fatalf("the quick run: %v\n%s", err, out)
			}
			if _, err := os.Stat(filepath.Join(record, "hearth", restPackage, "complete")); (err == nil) != (c.flags == "-run=TestOnDemand") {
				t.Errorf("the package is complete: %t", err == nil)
			}

			memory := t.TempDir()
			disk := t.TempDir()
			runs := filepath.Join(t.TempDir(), "runs")
			cmd := exec.Command("go", "test", "-vet=off", "-count=1", "-exec", "'"+script+"' '"+record+"' '"+disk+"'", "../"+restPackage)
			cmd.Env = append(os.Environ(), "CI=", "HEARTH_TEST_MEMORY=", "DEMAND="+strings.TrimSuffix(c.demand, "failure"), "TMPDIR="+memory, "RUNS="+runs)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("the long run: %v\n%s", err, out)
			}

			var want string
			for name := range strings.FieldsSeq(c.onDisk) {
				want += name + " " + disk + "\n"
			}
			for name := range strings.FieldsSeq(c.inMemory) {
				want += name + " " + memory + "\n"
			}
			if got, _ := os.ReadFile(runs); string(got) != want {
				t.Errorf("the long run has run:\n%swant:\n%s", got, want)
			}
		})
	}
}

func TestRecordedRunShowsOnlyFailures(t *testing.T) {
	needtest.Program(t, "make")
	for name, c := range map[string]struct{ flags, demand, want string }{
		"failure": {demand: "failure", want: "the reason of the failure\n--- FAIL: TestOnDemand"},
		"panic":   {demand: "panic", want: "panic: the reason of the failure"},
		"build":   {flags: "-gcflags=-lang=go1.0.x", want: "invalid value"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, out, err := runQuick(t, c.flags, c.demand)
			named := strings.Contains(out, c.want) && strings.Contains(out, "FAIL\thearth/"+restPackage)
			if err == nil || !named || strings.Contains(out, "a passing test's log") {
				t.Errorf("got %v, want only a failure with %q:\n%s", err, c.want, out)
			}
		})
	}
}
