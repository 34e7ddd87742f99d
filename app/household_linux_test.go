package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/apptest"
)

var householdMB = flag.Int64("household", 120, "megabytes of photos and video for TestPhotosAndVideo")

// Two computers sync photos and a video through kills. The video is purged while one is
// offline, and a relay restored from an incremental backup serves a third computer.
func TestPhotosAndVideo(t *testing.T) {
	t.Parallel()
	lan := apptest.NewSwitch(t)
	home := apptest.NewComputer(t, headlessBinary(t), lan.NewHost(apptest.HomeAddr))
	laptop := apptest.NewComputer(t, headlessBinary(t), lan.NewHost("10.78.0.2"))
	homeDir, laptopDir, backups := t.TempDir(), t.TempDir(), t.TempDir()
	passphrase := filepath.Join(t.TempDir(), "passphrase")
	check(t, os.WriteFile(passphrase, []byte("a passphrase for the test"), 0o600))
	sync := func(dir string) []string {
		return []string{"sync", dir, "--once", "--stream", "photos", "--passphrase-file", passphrase}
	}

	random := rand.NewChaCha8([32]byte{})
	write := func(name string, size int64) {
		file, err := os.Create(filepath.Join(homeDir, name))
		check(t, err)
		_, err = io.CopyN(file, random, size)
		check(t, err)
		check(t, file.Close())
	}
	total := *householdMB * 1e6
	for i := range total * 2 / 5 / 3e6 {
		write(fmt.Sprintf("photo %d.jpg", i), 3e6)
	}
	photos := treeSize(homeDir)
	write("video.mp4", total-photos)

	// killAt kills the processes once a sync has filled a directory to a size.
	killAt := func(c apptest.Computer, dir, filled string, size int64, others ...*exec.Cmd) {
		cmd := c.Command(sync(dir)...)
		check(t, cmd.Start())
		done := make(chan error)
		go func() { done <- cmd.Wait() }()
		for treeSize(filled) < size {
			select {
			case err := <-done:
				check(t, err)
				done = nil
			case <-time.After(5 * time.Millisecond):
			}
		}
		for _, victim := range append(others, cmd) {
			_ = victim.Process.Kill() // a sync may have finished
		}
		for _, victim := range others {
			_ = victim.Wait()
		}
		if done != nil {
			<-done
		}
	}
	startLink := func(c apptest.Computer, args ...string) *exec.Cmd {
		link, prints := c.Start(append([]string{"link"}, args...)...)
		prints("msg=connected")
		return link
	}

	relay, _ := startShared(home)
	blobs := filepath.Join(home.Folder, "blobs")
	killAt(home, homeDir, blobs, total*2/3, relay)
	relay, _ = startShared(home)
	home.Run(0, "", sync(homeDir)...)
	leftovers := treeSize(blobs) - total
	t.Logf("the kill left %d bytes on the relay", leftovers)

	killAt(laptop, laptopDir, laptopDir, total*2/3, startLink(laptop, pairingCode(t, home)))
	link := startLink(laptop)
	laptop.Run(0, "", sync(laptopDir)...)
	all := treeSums(t, homeDir)
	wantTree(t, laptopDir, all)
	stopGracefully(t, link)

	check(t, os.Remove(filepath.Join(homeDir, "video.mp4")))
	home.Run(0, "", sync(homeDir)...)
	t.Logf("%s", home.Run(0, "video.mp4", "cleanup", homeDir, "--purge", filepath.Join(homeDir, "video.mp4"), "--yes"))
	purged := treeSize(blobs)
	t.Logf("the relay holds %d bytes for %d bytes of photos", purged, photos)
	if purged > photos+leftovers {
		t.Errorf("the relay has not shrunk")
	}

	startLink(laptop)
	laptop.Run(0, "for good", sync(laptopDir)...)
	home.Run(0, "", sync(homeDir)...)
	wantTree(t, laptopDir, all) // it has the only copy
	delete(all, "video.mp4")
	wantTree(t, homeDir, all)
	if size := treeSize(blobs); size != purged {
		t.Errorf("the relay has grown to %d bytes", size)
	}

	home.Run(0, "", "backup", "--incremental", backups)
	stopGracefully(t, relay)
	files, err := filepath.Glob(filepath.Join(backups, "*.backup"))
	check(t, err)

	restored := apptest.NewComputer(t, headlessBinary(t), home.Namespace)
	restored.Run(0, "", "restore", files[0])
	startShared(restored)
	third := apptest.NewComputer(t, headlessBinary(t), lan.NewHost("10.78.0.3"))
	startLink(third, pairingCode(t, restored))
	thirdDir := t.TempDir()
	third.Run(0, "", sync(thirdDir)...)
	wantTree(t, thirdDir, all)
}

// treeSize returns the size of the files in a directory that may be changing.
func treeSize(dir string) (size int64) {
	_ = filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			size += info.Size()
		}
		return nil
	})
	return size
}

// treeSums returns the SHA-256 of each file in a synced folder without subdirectories.
func treeSums(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}

	sums := make(map[string]string)
	for _, e := range entries {
		file, err := os.Open(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		sum := sha256.New()
		_, err = io.Copy(sum, file)
		file.Close()
		if err != nil {
			t.Fatal(err)
		}
		sums[e.Name()] = fmt.Sprintf("%x", sum.Sum(nil))
	}
	delete(sums, ".hearth-sync")
	return sums
}

func wantTree(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	if diff := cmp.Diff(want, treeSums(t, dir)); diff != "" {
		t.Fatalf("files (-want +got):\n%s", diff)
	}
}
