//go:build !headless

package desktop

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/base/escape"
)

func TestSampleCommand(t *testing.T) {
	program, err := os.Executable()
	check(t, err)
	bin := t.TempDir()
	t.Setenv("PATH", bin)
	t.Setenv("HEARTH_DATA", "")

	want := escape.ShellWord("linux", program) + ` append demo "buy milk" --data '/my $data'`
	if got := sampleCommand("/my $data"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	check(t, os.Symlink(program, filepath.Join(bin, "hearth")))
	if got := sampleCommand(config.DefaultFolder()); got != `hearth append demo "buy milk"` {
		t.Errorf("once installed, got %s", got)
	}
}
