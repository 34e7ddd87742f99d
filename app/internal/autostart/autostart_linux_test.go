package autostart

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/adrg/xdg"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/relay/admin"
)

// newTestManager returns a Manager whose entry is in a temporary directory.
func newTestManager(t *testing.T, program string, args ...string) *Manager {
	t.Helper()
	path := filepath.Join(t.TempDir(), "autostart", "hearth.desktop")
	return &Manager{desktopEntry{path}, append([]string{program, "--minimized"}, args...)}
}

// There is a single entry. It follows a moved executable and is removed when disabled.
func TestAutostart(t *testing.T) {
	a := newTestManager(t, "/opt/hearth")
	path := a.Entry.(desktopEntry).path
	want := func(on bool, command ...string) {
		t.Helper()
		if got := a.Value(); got.Value != on || (got.Origin == admin.OriginFile) != on {
			t.Errorf("unexpected value %+v", got)
		}
		got, err := a.Entry.Read()
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(command, got); diff != "" {
			t.Error(diff)
		}
		entries, err := os.ReadDir(filepath.Dir(path))
		if err != nil && !errors.Is(err, fs.ErrNotExist) || len(entries) > 1 {
			t.Errorf("got files %v, %v, want at most one", entries, err)
		}
	}
	do := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	do(a.Repair())
	want(false)
	do(a.Set(false))
	want(false)
	do(a.Set(true))
	do(a.Set(true))
	want(true, "/opt/hearth", "--minimized")
	a.Command[0] = `/home/u/Pro"grams/100% $new\hearth`
	do(a.Repair())
	want(true, a.Command...)

	// An entry disabled by the desktop's tools stays disabled.
	data, err := os.ReadFile(path)
	do(err)
	do(os.WriteFile(path, append(data, "X-GNOME-Autostart-enabled=false\n"...), 0o600))
	do(a.Repair())
	want(false)
	do(a.Set(true))
	want(true, a.Command...)

	// An entry for another data folder is not repaired.
	other := &Manager{a.Entry, []string{"/opt/hearth", "--minimized", "--data", "/srv/hearth"}}
	do(other.Repair())
	want(true, a.Command...)
	if got := other.Value(); got.Value || got.Origin != admin.OriginFile {
		t.Errorf("another data folder has %+v", got)
	}
	do(a.Set(false))
	want(false)
}

// The entry is in the XDG autostart directory and starts this executable minimized on the
// same data folder.
func TestEntryLocation(t *testing.T) {
	config := t.TempDir()
	t.Cleanup(xdg.Reload) // runs after the variable is restored
	t.Setenv("XDG_CONFIG_HOME", config)
	xdg.Reload()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for isDefault, want := range map[bool][]string{
		true:  {program, "--minimized"},
		false: {program, "--minimized", "--data", "/srv/hearth"},
	} {
		a, err := New("/srv/hearth", isDefault)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Set(true); err != nil {
			t.Fatal(err)
		}
		got, err := desktopEntry{filepath.Join(config, "autostart", "hearth.desktop")}.Read()
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	}
}

// splitExec reverses joinExec.
func TestExecKey(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		command := rapid.SliceOfN(rapid.StringMatching("[a-z \\\\\"`$%=/\\n\\t]{1,12}"), 1, 4).Draw(t, "command")
		line := joinExec(command)
		if strings.ContainsAny(line, "\n\t\r") {
			t.Fatalf("%q contains a line break or tab", line)
		}
		if diff := cmp.Diff(command, splitExec(line)); diff != "" {
			t.Fatal(line, diff)
		}
	})
}
