package manual

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestFindInEachLayout(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = os.CopyFS(root, fstest.MapFS{
		"archive/manual/hearth.css":              {},
		"usr/share/doc/hearth/manual/hearth.css": {},
		"Contents/Resources/manual/hearth.css":   {},
		"Contents/MacOS/hearth":                  {},
		"link":                                   {Mode: fs.ModeSymlink, Data: []byte("Contents/MacOS/hearth")},
		"Downloads/manual/index.html":            {},
	})
	if err != nil {
		t.Fatal(err)
	}

	for program, want := range map[string]string{
		"archive/hearth":       "archive/manual",
		"usr/bin/hearth":       "usr/share/doc/hearth/manual",
		"link":                 "Contents/Resources/manual",
		"usr/local/bin/hearth": "",
		"Downloads/hearth":     "",
	} {
		if want != "" {
			want = filepath.Join(root, want, Index)
		}
		if got := findNear(filepath.Join(root, program)); got != want {
			t.Errorf("%s: found %q, want %q", program, got, want)
		}
	}
}
