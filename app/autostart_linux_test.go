package main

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

	"hearth/relay/console"
)

// newTestManager returns a Manager whose entry is in a temporary directory.
func newTestManager(t *testing.T, program string, args ...string) *manager_ {
	t.Helper()
	path := filepath.Join(t.TempDir(), "autostart", "hearth.desktop")
	return &manager_{desktopEntry{path}, append([]string{program, "--minimized"}, args...)}
}

// There is a single entry. It follows a moved executable and is removed when disabled.
func TestAutostart(t *testing.T) {
	a := newTestManager(t, "/opt/hearth")
	path := a.entry.(desktopEntry).path
	want := func(on bool, command ...string) {
		t.Helper()
		if got := a.value(); got.Value != on || (got.Origin == console.OriginFile) != on {
			t.Errorf("unexpected value %+v", got)
		}
		got, err := a.entry.read()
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

	do(a.repair())
	want(false)
	do(a.set(false))
	want(false)
	do(a.set(true))
	do(a.set(true))
	want(true, "/opt/hearth", "--minimized")
	a.command[0] = `/home/u/Pro"grams/100% $new\hearth`
	do(a.repair())
	want(true, a.command...)

	// An entry disabled by the desktop's tools stays disabled.
	data, err := os.ReadFile(path)
	do(err)
	do(os.WriteFile(path, append(data, "X-GNOME-Autostart-enabled=false\n"...), 0o600))
	do(a.repair())
	want(false)
	do(a.set(true))
	want(true, a.command...)

	// An entry for another data folder is not repaired.
	other := &manager_{a.entry, []string{"/opt/hearth", "--minimized", "--data", "/srv/hearth"}}
	do(other.repair())
	want(true, a.command...)
	if other.value().Value {
		t.Error("start at login is enabled for another data folder")
	}
	do(a.set(false))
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
		a, err := new_("/srv/hearth", isDefault)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.set(true); err != nil {
			t.Fatal(err)
		}
		got, err := desktopEntry{filepath.Join(config, "autostart", "hearth.desktop")}.read()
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
