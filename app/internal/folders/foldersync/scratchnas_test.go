package foldersync

import (
	"errors"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

const (
	nasPhoto     = "Trip/a.jpg"
	nasThumbnail = "Trip/@eaDir/a.jpg/T.jpg"
	nasBinned    = "#recycle/tax.pdf"

	// earlierRules make a computer sync a NAS's directories, as 0.6 does.
	earlierRules = "!@eaDir\n!#recycle\n"
)

func nasShare() files { return files{nasPhoto: "photo", nasThumbnail: "thumbnail", nasBinned: "tax"} }

// upgradedPair returns two computers that have synced nasShare as change 2. Only earlier still syncs all of it.
func (w *world) upgradedPair() (upgraded, earlier *machine) {
	upgraded, earlier = w.pair(files{nasPhoto: "photo"})
	upgraded.apply(files{localIgnoreName: earlierRules})
	earlier.apply(files{localIgnoreName: earlierRules, nasThumbnail: "thumbnail", nasBinned: "tax"})
	syncAll(earlier, upgraded)

	upgraded.apply(files{localIgnoreName: gone})
	syncAll(upgraded, earlier)
	wantFiles(nasShare(), upgraded)
	return upgraded, earlier
}

func TestNASNames(t *testing.T) {
	for _, test := range []struct {
		rules, name string
		want        error
	}{
		{"", "d/@eaDir/a.jpg@SynoEAStream", errIgnored},
		{"", "d/.@__thumb/s100a.jpg", errIgnored},
		{"", "#snapshot/GMT/f", errIgnored},
		{"", "@Recently-Snapshot/GMT/f", errIgnored},
		{"", "home/@Recycle/f", errIgnored},
		{"", ".streams/1A/:Zone.Identifier:$DATA", errBin},
		{"", ".Qsync/f", errBin},
		{"", "d/.@qsys/f", errBin},
		{"", "@sharebin/f", errBin},
		{"!.streams", ".streams/f", nil},
		{"", "#recycle", nil}, // a file
		{"", "#recycled/f", nil},
		{"#recycle", nasBinned, errIgnored},
		{"(?d)@eaDir", nasThumbnail, errIgnored},
		{"*\n!*/\n!*.pdf", nasBinned, errIgnored},
		{"!/Trip/**", nasThumbnail, errIgnored},
		{"!#recycle", nasBinned, nil},
		{`!/\#recycle/`, nasBinned, nil},
	} {
		rules, err := rulesOf(t, files{ignoreName: test.rules})
		check(t, err)
		if got := rules.check(test.name, false); !errors.Is(got, test.want) {
			t.Errorf("%s with the rules %q: got %v, want %v", test.name, test.rules, got, test.want)
		}
	}
}

func TestOnlyThumbnailsAreDeletedWithDirectory(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		laptop, nas := w.pair(files{nasPhoto: "photo", "Trip/d/f": "0", "home/f": "0", "odd/f": "0", "raw/f": "0"})
		kept := files{
			localIgnoreName: "@eaDir\n*.cr2", nasBinned: "1", "home/@Recycle/f": "1", "odd/@eaDir/#recycle/f": "1",
			"home/.streams/f": "1", "raw/a.cr2": "1", "raw/@eaDir/a.cr2/T.jpg": "1",
		}
		nas.apply(kept)
		nas.apply(files{nasThumbnail: "1", "Trip/d/.@__thumb/f": "1", "Trip/.DS_Store": "1"})
		syncAll(nas)

		laptop.apply(files{"Trip": gone, "home": gone, "odd": gone, "raw": gone})
		syncAll(laptop, nas, laptop)
		wantFiles(kept, nas)
		wantFiles(files{"home": emptyDir, "odd": emptyDir, "raw": emptyDir}, laptop)
	})
}

func TestSyncedThumbnailsDoNotKeepDirectory(t *testing.T) {
	t.Parallel()
	for _, role := range []string{"upgraded", "earlier", "new"} {
		for _, replacement := range []string{gone, "a file"} {
			t.Run(role+" "+replacement, func(t *testing.T) {
				t.Parallel()
				if role != "upgraded" || replacement != gone {
					needtest.Long(t, "repeats the test in another role")
				}

				w := newWorld(t)
				upgraded, earlier := w.upgradedPair()
				joined := w.wantFolder(files{nasPhoto: "photo"})
				c := map[string]*machine{"upgraded": upgraded, "earlier": earlier, "new": joined}[role]
				c.apply(files{"Trip": replacement})
				syncAll(c, earlier, upgraded, earlier)

				want := files{nasBinned: "tax"}
				if replacement != gone {
					want["Trip"] = replacement
				}
				upgraded.wantContent(want)
				earlier.wantContent(want)
				wantStored(c, "photo", "thumbnail")
			})
		}
	}
}

func TestSyncedNASDirectoriesStay(t *testing.T) {
	t.Parallel()
	needtest.Long(t, "cleans up, moves and restores a folder")
	w := newWorld(t)
	empty := w.backUp()
	upgraded, earlier := w.upgradedPair()
	wantAll := func() {
		t.Helper()
		syncAll(upgraded, earlier, upgraded)
		earlier.wantContent(nasShare())
		wantStored(upgraded, "tax", "thumbnail")
	}

	w.restore(empty)
	wantAll()
	wantFiles(nasShare(), upgraded)

	upgraded.apply(files{"#recycle": gone, "Trip/@eaDir": gone})
	wantAll()

	w.runCleanup(upgraded, keepNothing)
	wantAll()

	backup := w.backUp()
	upgraded.move(w, "moved")
	earlier.follow(w, "moved")
	wantAll()

	w.restore(backup)
	wantAll()

	_, err := Restore(t.Context(), upgraded.o, nasBinned, 1)
	check(t, err)
	wantFiles(files{nasPhoto: "photo", nasBinned: "tax"}, upgraded)
}

func TestRestoreAfterAllComputersAreUpgraded(t *testing.T) {
	t.Parallel()
	needtest.Long(t, "restarts the relay from a backup")
	w := newWorld(t)
	empty := w.backUp()
	laptop, nas := w.upgradedPair()
	full := w.backUp()

	nas.apply(files{localIgnoreName: gone})
	laptop.apply(files{"Trip": gone})
	syncAll(laptop, nas)
	for _, backup := range []string{full, empty} {
		w.restore(backup)
		syncAll(laptop, nas, laptop)
		wantFiles(files{nasBinned: "tax"}, laptop, nas)
		nas.wantDropped("")
	}
}

func TestBinIsNeverEmptied(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	upgraded, earlier := w.upgradedPair()

	upgraded.rewind(computer.Rewind{Path: ".", Before: 2})
	syncAll(earlier)
	earlier.wantContent(files{nasPhoto: "photo", nasBinned: "tax"})

	earlier.apply(files{"#recycle": gone})
	syncAll(earlier, upgraded)
	w.runCleanup(upgraded, keepNothing)
	syncAll(upgraded)
	wantFiles(nasShare(), upgraded)
}

func TestServedOnNAS(t *testing.T) {
	t.Parallel()
	nas, _ := newWorld(t).upgradedPair()
	p := nas.phone()
	p.wantList(".", nil, "Trip")
	p.wantList("Trip", nil, "a.jpg")
	wantError(t, p.remove("#recycle"), ErrNotFound)
	wantError(t, p.move("Trip", "@eaDir"), ErrForbidden)

	check(t, p.move("Trip", "Rome"))
	nas.apply(files{"home/#recycle/f": "1"})
	syncAll(nas)
	check(t, p.remove("Rome"))
	wantError(t, p.remove("home"), ErrForbidden)
	wantFiles(files{nasBinned: "tax", "home/#recycle/f": "1"}, nas)
}

func TestLeaveOffOnNAS(t *testing.T) {
	t.Parallel()
	nas, earlier := newWorld(t).upgradedPair()
	nas.apply(files{"Trip/.DS_Store": "1", "home/f": "1", "home/#recycle/f": "2"})
	nas.leaveOff(map[string]string{"home/#recycle": "ignored"}, "Trip", "home")
	syncAll(nas, earlier)
	nas.wantContent(files{nasBinned: "tax", "home/#recycle/f": "2"})

	want := nasShare()
	want["home/f"] = "1"
	earlier.wantContent(want)

	listing, err := ListDirectories(nas.o.Data, nas.o.Dir)
	check(t, err)
	if dirs := listing.Directories; len(dirs) != 2 || dirs[0].Files != 1 {
		t.Errorf("got the directories %+v", dirs)
	}
}

func TestSnapshotIsNoNestedFolder(t *testing.T) {
	c := &machine{t: t, o: Options{Dir: t.TempDir()}}
	c.apply(files{"#snapshot/GMT/" + markerName: "", "@Recycle/Old/" + markerName: ""})
	check(t, CheckNesting(t.TempDir(), c.o.Dir))
}
