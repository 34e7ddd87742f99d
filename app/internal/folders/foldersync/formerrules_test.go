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

func TestJoinInheritsVanishedRules(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, _ := w.pair(files{"notes/old.log": "0"})
		a.apply(files{ignoreName: "*.tmp\n"})
		syncAll(a)
		a.apply(files{ignoreName: "*.tmp\r\n/Private/\r\n*.log\r\n"})
		a.mustSync()

		for _, damage := range []string{" \n", gone} {
			a.apply(files{ignoreName: damage})
			a.mustSync()

			c := w.computer("c")
			c.apply(files{"Private/diary": "private"})
			c.wantNotices(map[string]string{"Private": "another computer has removed these rules"})
			c.wantPrivate()
			if got := c.files(); got["notes/old.log"] != "0" {
				t.Errorf("a file in the log is missing: %v", got)
			}
		}
	})
}

func TestInheritedRulesYieldToTheLog(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{ignoreName: "/Lifted/\n*.key\n"})
	a.apply(files{ignoreName: gone})
	a.mustSync()

	empty, holding, lifting := w.computer("empty"), w.computer("holding"), w.computer("lifting")
	syncAll(empty, holding, lifting) // without a notice
	holding.apply(files{"Lifted/diary": "private"})

	lifting.apply(files{formerIgnoreName: gone, "Lifted/shared": "1"})
	syncAll(lifting)
	empty.pass()
	holding.pass()
	if got := empty.files(); got["Lifted/shared"] != "1" {
		t.Errorf("a file in the log is missing: %v", got)
	}

	empty.apply(files{"door.key": "private"})
	empty.wantPrivate()
	holding.wantPrivate()
}

func TestJoinInheritsNoLiftedRules(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{ignoreName: "*.log\n"})
	a.lift(ignoreName)
	syncAll(a)

	c := w.computer("c")
	c.apply(files{"new.log": "1"})
	syncAll(c, a)
	wantFiles(files{"new.log": "1"}, a, c)
}
