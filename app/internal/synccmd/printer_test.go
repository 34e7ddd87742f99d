package synccmd

import (
	"strings"
	"testing"

	"hearth/app/internal/foldersync"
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
