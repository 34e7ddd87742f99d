package foldersync

import (
	"os"
	"testing"
)

func TestRulesThatAnotherComputerDestroys(t *testing.T) {
	t.Parallel()
	const rules = "Private\n*.log\n"
	_, a, b := pair(t, files{ignoreName: rules})
	b.apply(files{"Private/secret": "0"})
	for _, damage := range []string{gone, "garbage"} {
		a.apply(files{ignoreName: damage})
		a.mustSync()
		want := map[string]string{"Private": "another computer has removed these rules"}
		if damage == gone {
			want[formerIgnoreName] = "they still apply here"
		}
		b.wantNotices(want)

		a.apply(files{ignoreName: rules})
		syncAll(a, b, a)
		wantFiles(files{ignoreName: rules}, a)
		wantFiles(files{ignoreName: rules, "Private/secret": "0"}, b)
	}

	a.lift(ignoreName)
	syncAll(a)
	b.mustSync()
	check(t, os.Remove(b.path(formerIgnoreName)))
	syncAll(b, a)
	wantFiles(files{"Private/secret": "0"}, a, b)

	// Rules that hold nothing back leave no trace.
	for _, change := range []files{{ignoreName: "*.log"}, {ignoreName: "#", "a.log": "1"}, {ignoreName: gone}} {
		a.apply(change)
		syncAll(a, b)
	}
	wantFiles(files{"Private/secret": "0", "a.log": "1"}, a, b)
}
