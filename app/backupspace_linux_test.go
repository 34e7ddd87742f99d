package main

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/app/internal/apptest"
	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/rottest"
)

// appendNoise adds entries to a stopped relay. Each takes about 100 kB in a backup.
func appendNoise(t *testing.T, c apptest.Computer, entries int) {
	t.Helper()
	relay, waitFor := c.Start("serve", "--listen", "127.0.0.1:0")
	waitFor("127.0.0.1")

	data := make([]byte, 100_000)
	for range entries {
		rand.Read(data)
		cmd := c.Command("append", "notes", "-", "--whole")
		cmd.Stdin = bytes.NewReader(data)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}

	if err := relay.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := relay.Wait(); err != nil {
		t.Fatal(err)
	}
}

// Backups anywhere on the relay's disk leave its reserve, and a failed backup leaves no file.
func TestBackupLeavesReserve(t *testing.T) {
	c, disk := onSmallDisk(t, "8m")
	appendNoise(t, c, 20)

	c.Run(0, "verified", "backup", disk)
	c.Run(1, "the relay's reserve", "backup", disk)
	c.Run(1, "the relay's reserve", "backup")

	free, total := diskspace.Of(disk)
	files, _ := filepath.Glob(filepath.Join(disk, "*.backup*"))
	if free < diskspace.ReserveOf(total) || len(files) != 1 {
		t.Errorf("got %d bytes free and %q, want the reserve and one backup", free, files)
	}
}

// The error names the command that deletes the backups which a repair has kept.
func TestKeptBackupsFillDisk(t *testing.T) {
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, "1m")
	home, _ := apptest.NewNamespaces(t)
	c := apptest.NewComputer(t, headlessBinary(t), home)
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	appendNoise(t, c, 7)
	c.Run(0, "verified", "backup", disk, "--keep-weekly", "4", "--recipient", key.Recipient().String())
	if err := rottest.FlipSegment(filepath.Join(c.Folder, "hearth.db"), "notes", 7); err != nil {
		t.Fatal(err)
	}
	c.Run(0, "earlier backups stay", "verify", "--repair", "--accept-loss")

	out := string(c.Run(1, "free some space", "backup"))
	advice := regexp.MustCompile(`run "hearth (.*)"`).FindStringSubmatch(out)
	if advice == nil || strings.Contains(out, "keep") {
		t.Fatalf("got %q, want a command, and no advice to keep fewer backups", out)
	}

	c.Run(0, "Deleted 1 backup", append(strings.Fields(advice[1]), "--yes")...)
	c.Run(0, "verified", "backup")
}

func TestDefaultBackupFolderOnSmallDisk(t *testing.T) {
	c, _ := onSmallDisk(t, "16m")
	appendNoise(t, c, 20)

	c.Run(0, "verified", "backup")
}
