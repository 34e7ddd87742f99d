package foldersync

import (
	"errors"
	"fmt"
	"sync"
	"testing"
)

// wantUploadName uploads a file as the page does, and checks the name that it gets.
func (p phone) wantUploadName(name, content, want string) {
	p.t.Helper()
	u, err := p.CreateNumbered(name, -1)
	check(p.t, err)

	info, err := commit(p.t.Context(), u, content)
	if err != nil || info.Name != want {
		p.t.Errorf("%q is saved as %q, %v; want %q", name, info.Name, err, want)
	}
}

// withPathsOnlyInLog returns a computer that lacks the directories Videos and Music, and the file Notes.RAW.
func withPathsOnlyInLog(t *testing.T) (a, b *machine) {
	_, a, b = pair(t, files{"Videos/1": "v", "Music/1": "m", "d/Photo.jpg": "p"})
	b.o.MaxFileSize = 10
	b.reopen()
	b.apply(files{localIgnoreName: "/Music/\n"})
	b.leaveOff(nil, "Videos")
	b.mustSync()
	b.apply(files{"Music": gone})

	a.apply(files{"Notes.RAW": "too large for b"})
	syncAll(a)
	b.mustSync()
	return a, b
}

func TestUploadIsNumberedBesideAnotherCase(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/IMG.jpg": "1", "d/img (2).JPG": "2", "Trip/x": "3", "deleted": "4", "long name": "5"})
	a.apply(files{"E\u0301te\u0301": "unsent", "deleted": gone})

	p := a.phone()
	p.wantUploadName("d/IMG.JPG", "6", "IMG (3).JPG")
	p.wantUploadName("d/Img.jpg", "1", "IMG.jpg") // the same content
	p.wantUploadName("trip", "7", "trip (2)")
	p.wantUploadName("\u00e9t\u00e9", "8", "\u00e9t\u00e9 (2)")
	p.wantUploadName("DELETED", "9", "DELETED")
	p.wantUploadName("LONG", "10", "LONG")
	p.wantUploadName("img.jpg", "11", "img.jpg")

	syncAll(a, b)
	wantFiles(files{
		"d/IMG.jpg": "1", "d/img (2).JPG": "2", "d/IMG (3).JPG": "6", "Trip/x": "3", "trip (2)": "7", "long name": "5",
		"\u00c9t\u00e9": "unsent", "\u00e9t\u00e9 (2)": "8", "DELETED": "9", "LONG": "10", "img.jpg": "11",
	}, b)
}

func TestUploadIsNumberedBesidePathInLog(t *testing.T) {
	t.Parallel()
	a, b := withPathsOnlyInLog(t)

	p := b.phone()
	p.wantUploadName("Videos", "1", "Videos (2)")
	p.wantUploadName("videos", "2", "videos (3)")
	p.wantUploadName("Music", "3", "Music (2)")
	p.wantUploadName("notes.raw", "4", "notes (2).raw")
	p.wantUploadName("Notes.RAW", "5", "Notes (3).RAW")

	b.mustSync()
	syncAll(a)
	wantFiles(files{
		"Videos/1": "v", "Music/1": "m", "d/Photo.jpg": "p", "Notes.RAW": "too large for b",
		"Videos (2)": "1", "videos (3)": "2", "Music (2)": "3", "notes (2).raw": "4", "Notes (3).RAW": "5",
	}, a)
}

func TestServedRefusesNameInAnotherCase(t *testing.T) {
	t.Parallel()
	_, b := withPathsOnlyInLog(t)
	b.apply(files{"f": "1"})
	before := b.files()

	p := b.phone()
	for _, name := range []string{"d/photo.JPG", "D", "videos", "notes.raw"} {
		wantError(t, p.put(name, "x", nil), ErrCollision)
		wantError(t, p.Mkdir(name), ErrCollision)
		wantError(t, p.move("f", name), ErrCollision)
	}
	wantError(t, p.put("MUSIC", "x", nil), ErrCollision)
	wantError(t, p.put("Videos", "x", nil), ErrExists)
	wantError(t, p.move("f", "Videos"), ErrExists)
	wantError(t, p.put("D/new", "x", nil), ErrNoParent)
	wantFiles(before, b)
}

func TestServedChangesCase(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"note": "1", "d/x": "2", "both": "3", "BOTH": "4", "old": "5"})

	p := a.phone()
	check(t, p.move("note", "Note"))
	check(t, p.move("Note", "NOTE"))
	check(t, p.move("d", "D"))
	check(t, p.put("BOTH", "6", nil))
	check(t, p.remove("old"))
	check(t, p.put("OLD", "7", nil))

	syncAll(a, b)
	wantFiles(files{"NOTE": "1", "D/x": "2", "both": "3", "BOTH": "6", "OLD": "7"}, a, b)
}

func TestServedCreatesOneCaseOfConcurrentNames(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	p := a.phone()

	const rounds = 10
	for round := range rounds {
		var requests sync.WaitGroup
		for _, name := range []string{"ab", "Ab", "aB", "AB"} {
			requests.Go(func() {
				err := p.put(fmt.Sprint(name, round), name, nil)
				if err != nil && !errors.Is(err, ErrCollision) {
					t.Error(err)
				}
			})
		}
		requests.Wait()
	}

	if got := a.files(); len(got) != rounds {
		t.Errorf("got %q, want %d files", got, rounds)
	}
}
