package foldermanager

import (
	"runtime/debug"
	"testing"

	"hearth/relay/admin/computer"
)

func TestSeveralFoldersCollectEarly(t *testing.T) {
	const standard = 100
	previous := debug.SetGCPercent(standard)
	defer debug.SetGCPercent(previous)

	wantPercent := func(when string, want int) {
		t.Helper()
		got := debug.SetGCPercent(standard)
		if got != want {
			t.Errorf("%s: the GC percent is %d, want %d", when, got, want)
		}
	}

	t.Setenv("GOGC", "")
	f := newFixture(t)
	wantPercent("with one folder", standard)

	check(t, f.Add(t.Context(), computer.FolderRequest{Dir: t.TempDir(), Stream: "photos", Passphrase: passphrase}))
	wantPercent("with a second folder", gcPercent)

	f.restart()
	wantPercent("after a restart", gcPercent)

	t.Setenv("GOGC", "100")
	f.restart()
	wantPercent("with GOGC", standard)
}
