package foldersync

import (
	"strings"
	"testing"
)

func TestWarningAboutWindowsNames(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"fine": "0"})
	step := func(change files, want string) {
		t.Helper()
		a.apply(change)
		syncAll(a, b)

		got := a.status.Warning
		if !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("after %q: got %q, want %q", change, got, want)
		}
		if b.status.Warning != "" || len(a.status.Problems) > 0 {
			t.Errorf("after %q: the receiver warns %q, and the sender has the problems %v", change, b.status.Warning, a.status.Problems)
		}
	}

	step(files{"Club e. V./f": "1"}, `that end with "." are synced, but never reach Windows. If you use Windows, rename "Club e. V." and`)
	step(files{"d/a:b": "2"}, `"Club e. V."`)
	wantFiles(files{"fine": "0", "Club e. V./f": "1", "d/a:b": "2"}, b)
	step(files{"Club e. V.": gone}, `with ":"`)
	step(files{"d": gone}, "")
	step(files{"aux.c": "3"}, `such as "aux"`)

	a.windows.since = a.windows.since.Add(-2 * windowsNamesTime)
	step(files{"aux.c": "edited"}, "")
	step(files{"why?": "4"}, `"why?"`)
}
