package foldersync

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/relay/admin/computer"
)

func TestHistoryAndRestore(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "one"})
	for _, change := range []files{{"d/f": "second"}, {"d": gone}} {
		b.apply(change)
		syncAll(b, a)
	}
	want := []computer.FileVersion{
		{Path: "d/f", Number: 1, Computer: "a", Size: 3},
		{Path: "d/f", Number: 2, Computer: "b", Size: 6},
		{Path: "d/f", Number: 3, Computer: "b", Deleted: true, Current: true},
	}
	dir, name, err := Locate(a.o.Data, a.path("d/f"))
	check(t, err)
	versions, err := History(a.o.Data, dir, name)
	check(t, err)
	all, err := Files(a.o.Data, dir)
	check(t, err)
	ignoreTime := cmpopts.IgnoreFields(computer.FileVersion{}, "Time")
	if diff := cmp.Diff(want, versions, ignoreTime) + cmp.Diff(want[2:], all, ignoreTime); diff != "" {
		t.Fatal(diff)
	}
	for _, number := range []int{0, 3, 4} {
		if _, err := Restore(t.Context(), a.o, name, number); err == nil {
			t.Errorf("restored version %d", number)
		}
	}

	restore := func(number int, want files) {
		t.Helper()
		_, err := Restore(t.Context(), a.o, name, number)
		check(t, err)
		syncAll(a, b)
		wantFiles(want, a, b)
	}
	restore(2, files{"d/f": "second"})
	restore(1, files{"d/f": "one"})
	a.apply(files{"d/f": "unsynced"})
	restore(2, files{"d/f": "second", "d/f(a)": "unsynced"})
}
