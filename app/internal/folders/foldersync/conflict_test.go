package foldersync

import (
	"maps"
	"os"
	"strings"
	"testing"
	"time"

	"hearth/relay/admin/computer"
)

// conflicted makes both computers edit name, and returns the conflict as b sees it.
func conflicted(t *testing.T, a, b *machine, name string) computer.Conflict {
	t.Helper()
	a.apply(files{name: "from a"})
	b.apply(files{name: "edit from b"})
	syncAll(a, b, a)
	return onlyConflict(t, b)
}

func onlyConflict(t *testing.T, c *machine) computer.Conflict {
	t.Helper()
	list, err := Conflicts(c.o.Data, c.o.Dir, c.mustSync().Conflicts)
	if err != nil || len(list) != 1 {
		t.Fatalf("conflicts = %+v, %v; want one", list, err)
	}
	return list[0]
}

func TestResolveConflict(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"other": "x"})
		want := files{"other": "x"}
		for _, test := range []struct {
			name     string
			keepCopy bool
			want     string
		}{
			{"d/a.md", false, "from a"},
			{"d/b.tar.gz", true, "edit from b"},
			{".profile", true, "edit from b"},
			{"d/" + strings.Repeat("é", 120) + ".md", true, "edit from b"},
		} {
			c := conflicted(t, a, b, test.name)
			original, other := c.Original, c.Copy
			if original.Path != test.name || original.Computer != "a" || original.Size != 6 || other.Computer != "b" || other.Size != 11 || other.Time.IsZero() {
				t.Errorf("conflict = %+v", c)
			}

			check(t, ResolveConflict(t.Context(), b.o, other.Path, test.keepCopy))
			if list, err := Conflicts(b.o.Data, b.o.Dir, []string{other.Path}); len(list) > 0 || err != nil {
				t.Errorf("conflicts before the next sync = %+v, %v", list, err)
			}
			syncAll(b, a)
			want[test.name] = test.want
			wantFiles(want, a, b)
		}
	})
}

func TestResolveConflictLosesNothing(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "one"})
	name := conflicted(t, a, b, "f").Copy.Path
	refuses := func(name string, keepCopy bool, cause string) {
		t.Helper()
		before := b.files()
		err := ResolveConflict(t.Context(), b.o, name, keepCopy)
		if err == nil || !strings.Contains(err.Error(), cause) || !maps.Equal(before, b.files()) {
			t.Fatalf("got %v and %v, want %q and %v", err, b.files(), cause, before)
		}
	}

	b.apply(files{"f": "unsynced", name: "unsynced copy"})
	refuses(name, true, "not in the history")
	refuses(name, false, "not in the history")
	refuses("f", false, "not a conflict copy")

	b.apply(files{"f": emptyDir})
	refuses(name, true, "is now a folder")
	if c := onlyConflict(t, b); !c.IsDir {
		t.Errorf("conflict = %+v, want a directory", c)
	}

	b.apply(files{"f": gone})
	if c := onlyConflict(t, b); !c.Original.Deleted {
		t.Errorf("conflict = %+v, want a deleted original", c)
	}
	b.apply(files{name: "edited again"})
	check(t, ResolveConflict(t.Context(), b.o, name, true))
	refuses(name, true, "no longer there")
	syncAll(b, a)
	wantFiles(files{"f": "edited again"}, a, b)

	long := strings.Repeat("x", 240)
	b.apply(files{long + "2": "another file"})
	c := conflicted(t, a, b, long+"1")
	refuses(c.Copy.Path, true, "fits several files")
	if c.Original.Path != "" {
		t.Errorf("original = %q, want none", c.Original.Path)
	}
}

// The conflict copy of a long name is truncated, so its own conflict copy can have the same name.
func TestConflictOfTruncatedConflictCopy(t *testing.T) {
	t.Parallel()
	needLinux(t)
	date := time.Unix(1e9, 0)
	name := conflictName(record{Path: strings.Repeat("n", 250) + ".txt", Computer: "b", Modified: date.UnixNano()}, 1)
	_, a, b := pair(t, files{name: "0"})

	a.apply(files{name: "by a"})
	b.apply(files{name: "by b"})
	check(t, os.Chtimes(b.path(name), date, date))
	syncAll(a, b, a)
	if found := a.files(); len(found) != 2 || found[name] != "by a" {
		t.Errorf("files: %q", found)
	}
}
