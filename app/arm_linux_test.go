package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

// The ARM programs run under qemu-user, on the oldest processor that a Raspberry Pi has for each.
func TestARM(t *testing.T) {
	dir := os.Getenv("HEARTH_HEADLESS_DIR")
	needtest.Target(t, "test-arm", dir)

	for arch, emulator := range map[string]string{"arm": "qemu-arm -cpu arm1176", "arm64": "qemu-aarch64 -cpu cortex-a53"} {
		program := filepath.Join(t.TempDir(), "hearth")
		if err := os.Symlink(filepath.Join(dir, "hearth-linux-"+arch), program+".elf"); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(program, []byte("#!/bin/sh\nexec "+emulator+` "$0.elf" "$@"`), 0o700); err != nil {
			t.Fatal(err)
		}

		t.Run(arch, func(t *testing.T) {
			t.Parallel()
			testEmulated(t, program, filepath.Join(dir, "hearth-linux-amd64"))
		})
		t.Run(arch+" with a failed fdatasync", func(t *testing.T) {
			t.Parallel()
			testFailedFdatasync(t, program)
		})
	}
}

// testEmulated runs a relay and a folder with one program, and a linked computer with the other.
func testEmulated(t *testing.T, emulated, native string) {
	piNet, laptopNet := apptest.NewNamespaces(t)
	pi := apptest.NewComputer(t, emulated, piNet)
	laptop := apptest.NewComputer(t, native, laptopNet)

	relay, _ := startShared(pi)
	followReadme(t, pi, emulated)

	// qemu-user lacks the socket options for mDNS.
	_, linkPrints := laptop.Start("link", pairingCode(t, pi), "--relay", apptest.HomeAddr)
	linkPrints("listening on")

	passphrase := putFile(t, t.TempDir(), "passphrase", []byte("a passphrase for papers"))
	sync := func(c apptest.Computer, dir string) {
		t.Helper()
		c.Run(0, "", "sync", dir, "--stream", "papers", "--passphrase-file", passphrase, "--once", "--yes")
	}

	onPi := newDatedFiles(t, "pi")
	onLaptop := newDatedFiles(t, "laptop")
	for range 2 { // the second round must not send a received date back in another form
		sync(laptop, onLaptop)
		sync(pi, onPi)
	}
	sync(laptop, onLaptop)

	files := treeSums(t, onLaptop)
	wantTree(t, onPi, files)
	for _, dir := range []string{onPi, onLaptop} {
		wantDatedFiles(t, dir, "pi")
		wantDatedFiles(t, dir, "laptop")
	}

	backups := t.TempDir()
	pi.Run(0, "backed up", "backup", "--incremental", backups)
	stopGracefully(t, relay)

	for _, program := range []string{emulated, native} {
		spare := apptest.NewComputer(t, program, piNet)
		spare.Run(0, "restored", "restore", backups)
		spare.Run(0, "", "verify")

		relay, _ = startShared(spare)
		spare.Run(0, "buy milk", "read", "groceries")
		restored := t.TempDir()
		sync(spare, restored)
		wantTree(t, restored, files)
		stopGracefully(t, relay)
	}

	// This record's length is negative as a 32-bit int.
	damaged := putFile(t, t.TempDir(), "damaged.backup", []byte("HEARTH-ARCHIVE\x02\nM\xff\xff\xff\xff"))
	pi.Run(1, "too large", "restore", damaged)
}

// fileDates lie before 1970, within 32 bits of seconds, and beyond them.
var fileDates = map[string]time.Time{
	"1965": time.Date(1965, 3, 4, 5, 6, 7, 0, time.UTC),
	"2020": time.Date(2020, 3, 4, 5, 6, 7, 0, time.UTC),
	"2040": time.Date(2040, 3, 4, 5, 6, 7, 800, time.UTC),
}

// newDatedFiles returns a directory with a file for each of fileDates.
func newDatedFiles(t *testing.T, prefix string) string {
	t.Helper()
	dir := t.TempDir()
	for name, date := range fileDates {
		path := putFile(t, dir, prefix+name, noise(1<<20))
		if err := os.Chtimes(path, date, date); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func wantDatedFiles(t *testing.T, dir, prefix string) {
	t.Helper()
	for name, date := range fileDates {
		path := filepath.Join(dir, prefix+name)
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if !info.ModTime().Equal(date) {
			t.Errorf("%s is dated %v, want %v", path, info.ModTime(), date)
		}
	}
}
