package foldersync

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/needtest"
)

// lift ends the rules of an ignore file as the notice advises, and then deletes the file.
func (c *machine) lift(name string) {
	c.t.Helper()
	c.apply(files{name: "#"})
	c.mustSync()
	c.apply(files{name: gone})
}

// wantPrivate checks that no version on the relay has the content "private".
func (c *machine) wantPrivate() {
	c.t.Helper()
	c.mustSync()
	if c.stored()["private"] {
		c.t.Fatal("an excluded file was uploaded")
	}
}

func TestVanishedIgnoreFileLiftsNoRule(t *testing.T) {
	t.Parallel()
	for _, name := range []string{ignoreName, localIgnoreName} {
		_, a, b := pair(t, files{name: "/Private/\n", "Private/diary": "private"})
		for _, damage := range []string{gone, "", " \r\n", "\ufeff"} {
			a.apply(files{name: damage, "public": "after " + damage})
			a.wantNotices(map[string]string{name: "only a #"})
			a.reopen()
			a.wantNotices(map[string]string{name: "only a #"})

			b.wantPrivate()
			if b.files()["public"] != "after "+damage {
				t.Errorf("%s is %q: the other files do not sync", name, damage)
			}
			if _, err := Serve(a.o.Data, a.o.Dir).Stat("Private/diary"); !errors.Is(err, ErrNotFound) {
				t.Errorf("%s is %q: a phone gets %v", name, damage, err)
			}
		}

		a.apply(files{name: "#"})
		syncAll(a, b)
		a.apply(files{name: gone, "public": gone})
		syncAll(a, b)
		wantFiles(files{"Private/diary": "private"}, a, b)
	}
}

func TestAppendingToAVanishedIgnoreFileLiftsNoRule(t *testing.T) {
	t.Parallel()
	for _, name := range []string{ignoreName, localIgnoreName} {
		_, a, b := pair(t, files{name: "/Private/\n", "Private/diary": "private"})
		a.apply(files{name: gone})
		a.mustSync()
		a.apply(files{name: "*.log\n"})
		syncAll(a, b)
		b.wantPrivate()

		text := a.files()[name]
		if !strings.HasPrefix(text, "*.log\n") || !strings.HasSuffix(text, "\n/Private/\n") {
			t.Errorf("%s is %q", name, text)
		}
		if name == ignoreName && b.files()[name] != text {
			t.Errorf("the other computer has %q", b.files()[name])
		}

		a.apply(files{name: "*.log\n"})
		syncAll(a, b)
		if b.files()["Private/diary"] != "private" {
			t.Errorf("deleting the line from %s does not lift its rule", name)
		}
	}
}

func TestRulesWrittenOfflineAreKept(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.apply(files{ignoreName: "/Private/\n", "Private/diary": "private"})
	a.failAfter.Store(0)
	if _, err := a.Sync(t.Context()); err == nil {
		t.Fatal("the relay is available")
	}

	a.failAfter.Store(never)
	a.apply(files{ignoreName: gone})
	a.wantNotices(map[string]string{ignoreName: "last rules"})
	b.wantPrivate()
}

func TestForgetLeavesKeptRulesInTheFolder(t *testing.T) {
	t.Parallel()
	for _, name := range []string{ignoreName, localIgnoreName} {
		_, a, b := pair(t, files{name: "/Private/\n", "Private/diary": "private"})
		a.apply(files{name: gone})
		a.mustSync()

		a.close()
		check(t, Forget(a.o.Data, a.o.Dir))
		a.reopen()
		a.mustSync()
		b.wantPrivate()
	}
}

func TestOldCopyLiftsNoRule(t *testing.T) {
	needtest.Disk(t)
	t.Parallel()
	for _, forget := range []bool{false, true} {
		_, a, b := pair(t, files{localIgnoreName: "*.log\n"})
		needIdentity(a)
		old := a.copyFolder()

		secrets := files{"Local/diary": "private", "Former/diary": "private"}
		a.apply(files{localIgnoreName: "*.log\n/Local/\n", ignoreName: "/Former/\n"})
		a.apply(secrets)
		syncAll(a, b)
		b.apply(files{ignoreName: gone})
		b.mustSync()
		a.mustSync()

		a.close()
		check(t, os.RemoveAll(a.o.Dir))
		check(t, os.Rename(old, a.o.Dir))
		a.apply(secrets)
		if forget {
			check(t, Forget(a.o.Data, a.o.Dir))
		}
		a.reopen()
		a.mustSync()
		b.wantPrivate()
	}
}

func TestIgnoreFileThatIsADanglingLink(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, nil)
	target := filepath.Join(t.TempDir(), "rules")
	check(t, os.Symlink(target, a.path(localIgnoreName)))
	a.apply(files{"key": "private"})
	_, err := a.Sync(t.Context())
	wantError(t, err, errDanglingLink)

	check(t, os.WriteFile(target, []byte("key\n"), 0o600))
	syncAll(a)
	check(t, os.Remove(target))
	a.wantNotices(map[string]string{localIgnoreName: "last rules"})
	b.wantPrivate()
}

func TestVersionThatArrivesWhileRulesAreKept(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{ignoreName: "/Private/\n", "Private/diary": "private"})
	a.apply(files{ignoreName: gone})
	a.mustSync()

	// The other computer has nothing to hold back yet.
	b.wantNotices(map[string]string{formerIgnoreName: "delete this file"})
	b.apply(files{"Private/later": "private"})
	b.wantPrivate()

	b.apply(files{ignoreName: "*.log\n", "Private": gone})
	b.mustSync()
	a.wantNotices(map[string]string{"Private": "another computer has removed these rules"})
	b.wantPrivate()

	a.apply(files{formerIgnoreName: gone})
	syncAll(a, b)
	wantFiles(files{ignoreName: "*.log\n", "Private/diary": "private"}, a, b)
}

func TestLeaveOffExtendsKeptRules(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{localIgnoreName: "/Private/\n", "Private/diary": "private", "Videos/1": "1"})
	a.apply(files{localIgnoreName: gone})
	_, err := a.LeaveOff(t.Context(), []string{"Videos"}, nil)
	check(t, err)

	a.apply(files{localIgnoreName: gone})
	a.wantNotices(map[string]string{localIgnoreName: "last rules"})
	wantFiles(files{"Private/diary": "private"}, a)
	b.wantPrivate()
}

func TestIgnoreFileThatIsWrittenInParts(t *testing.T) {
	t.Parallel()
	const first, second = "*.log\n", "/Private/\n"
	synctest.Test(t, func(t *testing.T) {
		for _, final := range []string{first + second, first} {
			rules, err := rulesOf(t, files{localIgnoreName: first + second})
			check(t, err)
			rules.state = t.TempDir()
			check(t, rules.keep())

			name := filepath.Join(rules.tree.root.Name(), localIgnoreName)
			check(t, os.WriteFile(name, []byte(first), 0o600))
			_, err = rules.load(rules.tree, rules.state)
			check(t, err)

			time.AfterFunc(liftDelay/2, func() { os.WriteFile(name, []byte(final), 0o600) })
			check(t, rules.awaitComplete(t.Context()))
			if got, want := rules.match("Private", true), final != first; got != want {
				t.Errorf("after %q, Private is excluded: %t", final, got)
			}
		}
	})
}
