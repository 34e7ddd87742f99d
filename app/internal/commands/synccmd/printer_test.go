package synccmd

import (
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
)

func TestPrinterEscapesNamesAndDoesNotRepeat(t *testing.T) {
	var out strings.Builder
	p := &printer{out: &out, errs: &out}
	for range 2 {
		p.printStatus(foldersync.Status{
			Phase: foldersync.Idle, Problems: []foldersync.Problem{{Path: "\x1b[2J", Message: "denied"}}, Conflicts: []string{"a\nb"},
		})
	}
	want := `hearth: skipped \u001b[2J: denied
hearth: conflict: the other version is kept as a\nb
Synced: 0 changes sent, 0 received, 1 skipped.
`
	if out.String() != want {
		t.Errorf("got:\n%s", &out)
	}
}

func TestNoticesAboutTheFolderAreNoSkippedFiles(t *testing.T) {
	var out strings.Builder
	p := &printer{out: &out, errs: &out}
	p.printStatus(foldersync.Status{Phase: foldersync.Idle, Problems: []foldersync.Problem{
		{Path: ".", Message: "this disk lacks 1 MB", NoSpace: true},
		{Path: ".", Message: "2 large files wait", Skipped: true, WaitsMetered: true},
	}})
	want := `hearth: this disk lacks 1 MB. Free some space, or leave a directory off with --leave-off
hearth: 2 large files wait
Synced, except for files that do not fit and large files: 0 changes sent, 0 received.
`
	if out.String() != want {
		t.Errorf("got:\n%s", &out)
	}
}

func TestProgressShowsWaitingDeletions(t *testing.T) {
	for want, s := range map[string]foldersync.Status{
		"Deletions wait: 30 files": {WaitingDeletions: 30, Total: 32, DoneBytes: 5, TotalBytes: 5},
		"Syncing 2 B of 5 B":       {WaitingDeletions: 30, Total: 32, DoneBytes: 2, TotalBytes: 5},
	} {
		if got := describeProgress(s); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
