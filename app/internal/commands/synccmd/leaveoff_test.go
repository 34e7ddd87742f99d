package synccmd

import (
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
)

func TestJoinWarnsIfTheFolderDoesNotFit(t *testing.T) {
	l := foldersync.Listing{Due: 900, Room: 200, Directories: []foldersync.Directory{
		{Path: "Notes", Files: 1, Bytes: 100, Due: 100},
		{Path: "Videos", Files: 2, Bytes: 800, Due: 800},
		{Path: "Videos/Raw", Files: 1, Bytes: 500, Due: 500},
	}}

	var out strings.Builder
	if err := warnIfTooLarge(&out, l, []string{"Videos"}); err != nil || out.Len() > 0 {
		t.Fatalf("a folder that fits: %q, %v", &out, err)
	}

	want := `Warning: 700 B of the folder does not fit on this disk, which has room for 200 B. Hearth keeps a reserve free.
To leave a directory off this computer, add --leave-off PATH. The largest are:
SIZE   FILES  STATE        DIRECTORY
800 B  2      to download  Videos
100 B  1      to download  Notes
`
	if err := warnIfTooLarge(&out, l, nil); err != nil || out.String() != want {
		t.Errorf("got %q, %v", &out, err)
	}
}

func TestDirectoryStatesNameWhatIsHere(t *testing.T) {
	for want, d := range map[string]foldersync.Directory{
		"partly here":            {Path: "d", Bytes: 2, Absent: 1},
		"left off, files remain": {Path: "d", Bytes: 2, Absent: 1, LeftOff: true},
		"left off":               {Path: "d", Bytes: 2, Absent: 2, LeftOff: true},
	} {
		var out strings.Builder
		if err := printDirectories(&out, []foldersync.Directory{d}); err != nil || !strings.Contains(out.String(), "  "+want+"  ") {
			t.Errorf("got %q, %v; want %q", &out, err, want)
		}
	}
}
