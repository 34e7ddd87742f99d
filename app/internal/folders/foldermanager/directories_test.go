package foldermanager

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/base/cause"
	"hearth/relay/admin/computer"
)

const film = "a short film"

// addFilm syncs a file in the directory Videos, and returns its name.
func (f *fixture) addFilm() string {
	name := filepath.Join(f.dir, "Videos", "film.mp4")
	check(f.t, os.Mkdir(filepath.Dir(name), 0o700))
	check(f.t, os.WriteFile(name, []byte(film), 0o600))
	f.waitUntil(func() bool { return f.listed(f.dir).Size == int64(len("one"+film)) })
	return name
}

func (f *fixture) waitForLeftOff(want ...string) {
	f.t.Helper()
	f.waitUntil(func() bool { return slices.Equal(f.listed(f.dir).LeftOff, want) })
}

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

func TestLeaveOffAndBringBack(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	name := f.addFilm()
	if text, protected, err := f.DescribeBackup(t.Context(), f.dir, "Videos"); protected || err != nil || !strings.Contains(text, "only copy") || strings.Contains(text, "not certain") {
		t.Errorf("backup: %q, %t, %v", text, protected, err)
	}

	request := computer.LeaveOffRequest{Path: "Videos", WithoutBackup: true}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := f.LeaveOff(canceled, f.dir, request, func(computer.LeaveOffProgress) {}); err == nil || !exists(name) {
		t.Fatalf("a canceled call: %v", err)
	}

	// The relay never gets a repository.
	check(t, os.Mkdir(filepath.Join(f.dir, "Videos", ".git"), 0o700))
	check(t, os.WriteFile(filepath.Join(f.dir, "Videos", ".git", "HEAD"), []byte("ref"), 0o600))
	var last computer.LeaveOffProgress
	result, err := f.LeaveOff(t.Context(), f.dir, request, func(p computer.LeaveOffProgress) {
		last = p
		if p.Deleting && f.List()[0].State == computer.FolderUpToDate {
			t.Error("the folder is up to date although nothing watches it")
		}
	})
	check(t, err)
	freed := result.Freed
	kept := result.Kept
	if freed != int64(len(film)) || exists(name) || !last.Deleting || len(kept) != 1 || !strings.HasPrefix(kept[0].Path, "Videos/.git") {
		t.Errorf("freed %d bytes and kept %+v; last progress %+v", freed, kept, last)
	}
	f.waitForLeftOff("Videos")

	listing, err := f.Directories(f.dir)
	want := []computer.Directory{{Path: "Videos", Files: 1, Bytes: freed, Absent: freed, LeftOff: true, Present: true}}
	if err != nil || !slices.Equal(listing.Directories, want) || listing.Due(nil) != 0 {
		t.Errorf("listing = %+v, %v", listing, err)
	}

	check(t, f.BringBack(t.Context(), f.dir, "Videos"))
	apptest.Eventually(t, "the film is back", func() bool { return exists(name) })
	f.waitForLeftOff()
}

func TestJoinLeavesOff(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.addFilm()
	other := f.another()
	request := computer.FolderRequest{Dir: other.dir, Stream: "notes", Passphrase: passphrase, Join: true}
	videos := filepath.Join(other.dir, "Videos")

	stop := errors.New("stop")
	err := other.Join(t.Context(), request, func(l computer.Listing) ([]string, error) {
		if all, rest := l.Due(nil), l.Due([]string{"Videos"}); all != int64(len("one"+film)) || rest != int64(len("one")) {
			t.Errorf("%d bytes are due, and %d without the videos", all, rest)
		}
		return nil, stop
	})
	if left, _ := os.ReadDir(other.dir); !errors.Is(err, stop) || len(left)+len(other.List()) > 0 {
		t.Fatalf("a stopped join: %v, and it left %v", err, left)
	}

	withoutVideos := func(computer.Listing) ([]string, error) { return []string{"Videos"}, nil }
	check(t, os.Mkdir(videos, 0o700))
	if err := other.Join(t.Context(), request, withoutVideos); err == nil || !strings.Contains(err.Error(), "already on this computer") {
		t.Fatalf("a directory that exists: %v", err)
	}

	check(t, os.Remove(videos))
	check(t, other.Join(t.Context(), request, withoutVideos))
	other.waitFor(computer.FolderUpToDate)
	other.waitForLeftOff("Videos")
	if exists(videos) || !exists(filepath.Join(other.dir, "todo.md")) {
		t.Error("the join did not download exactly the rest")
	}
}

func TestUnreadableFolderHasRescueAdvice(t *testing.T) {
	m := &Manager{data: t.TempDir()}
	dir := t.TempDir()
	_, err := m.Directories(dir)
	if got, want := cause.Hint(err), RescueAdvice(m.data, dir); got != want {
		t.Errorf("hint = %q, want %q", got, want)
	}
}
