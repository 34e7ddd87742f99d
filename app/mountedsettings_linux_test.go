package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

// A command that would replace a mounted settings file says what to do, and leaves the file unchanged.
func TestMountedSettings(t *testing.T) {
	needtest.Root(t)
	needtest.Program(t, "unshare")
	t.Parallel()

	const makeBackup = `$0 allowlist add 127.0.0.1:9 --data old; mkdir usb; $0 backup usb --data old; `
	for _, test := range []struct{ settings, commands string }{
		{"", `$0 keys add tablet`},
		{"{}", `$0 channels add phone http://127.0.0.1:9/topic`},
		{"{}", makeBackup + `$0 restore usb`},
	} {
		const mount = `printf %s "$1" >mounted; mkdir data; touch data/settings.json; mount --bind mounted data/settings.json; `
		cmd := exec.Command("unshare", "--mount", "sh", "-ec", mount+test.commands, headlessBinary(t), test.settings)
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), "HEARTH_DATA=data")
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.HasSuffix(string(out), "mount its folder instead\n") {
			t.Errorf("%s: got %v and %s, want the advice to mount the folder", test.commands, err, out)
		}

		settings, _ := os.ReadFile(filepath.Join(cmd.Dir, "mounted"))
		left, _ := filepath.Glob(filepath.Join(cmd.Dir, "data", "*restore*"))
		if string(settings) != test.settings || len(left) > 0 {
			t.Errorf("%s: left the settings %q and %q", test.commands, settings, left)
		}
	}
}
