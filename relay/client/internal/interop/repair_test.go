package interop

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/rottest"
)

func TestGoContinuesAfterRepair(t *testing.T) { continueAfterRepair(t, goDevice) }

func TestRustContinuesAfterRepair(t *testing.T) {
	needtest.Target(t, "interop", *deviceProgram)
	continueAfterRepair(t, rustDevice)
}

// continueAfterRepair checks that a cursor and a key that are newer than the backup stay valid.
func continueAfterRepair(t *testing.T, d device) {
	r := startRelay(t, "hearth", t.TempDir())
	hearth := func(want string, args ...string) string {
		t.Helper()
		out, err := exec.Command(*hearthProgram, append(args, "--data", r.data)...).Output()
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("hearth %q: %v, want %q in:\n%s", args, err, want, out)
		}
		return strings.TrimSpace(string(out))
	}

	o := r.options(t, "notes", "p")
	d.must(t, o, command{push: []string{"saved"}, group: 1})
	hearth("", "backup")
	o.Relay.AccessKey = hearth("", "keys", "add", "newer")
	d.must(t, o, command{push: []string{"newer"}, group: 1})
	wantItems(t, itemsOf(d.must(t, o, command{}), true), "saved", "newer")

	r.stop()
	check(t, rottest.FlipSegment(filepath.Join(r.data, "hearth.db"), "notes", 2))
	hearth("notes got entr", "verify", "--repair")

	r = startRelay(t, "hearth", r.data)
	o.Relay.URL = r.URL
	d.must(t, o, command{push: []string{"after"}, group: 1})
	wantItems(t, itemsOf(d.must(t, o, command{}), true), "after")
	wantItems(t, itemsOf(d.must(t, r.options(t, "notes", "p"), command{}), false), "saved", "newer", "after")
}
