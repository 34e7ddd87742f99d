package adminservice_test

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
)

// The file leaves the disk's reserve to the database, and a later start continues it.
func TestDigestFileOnFullDisk(t *testing.T) {
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, "4m")
	dir, _ := newDigestFolder(t, 10)
	want := restart(t, dir)

	filler := filepath.Join(disk, "filler")
	room := diskspace.Room(diskspace.Of(disk))
	must(t, os.WriteFile(filler, make([]byte, room-20<<10), 0o600))

	full := runDigests(t, dir, digestPath(disk), ampleRoom)
	if !reflect.DeepEqual(full.streams, want.streams) || strings.Count(full.log, "cannot save") != 1 {
		t.Errorf("digests are missing, or the log lacks its one warning:\n%s", full.log)
	}
	if room := diskspace.Room(diskspace.Of(disk)); room < -int64(os.Getpagesize()) {
		t.Errorf("the file takes %d bytes of the reserve", -room)
	}

	must(t, os.Remove(filler))
	next := runDigests(t, dir, digestPath(disk), ampleRoom)
	if !reflect.DeepEqual(next.streams, want.streams) || next.built == 0 || next.built == full.built {
		t.Errorf("the next start has other digests, or has built %d of %d", next.built, full.built)
	}
	wantBuilt(t, runDigests(t, dir, digestPath(disk), ampleRoom), 0)
}
