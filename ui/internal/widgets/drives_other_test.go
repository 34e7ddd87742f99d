//go:build !windows

package widgets

import (
	"slices"
	"testing"
)

func TestMountedDrives(t *testing.T) {
	const table = `/dev/sda1 / ext4 rw 0 0
proc /proc proc rw 0 0
/dev/sdb1 /run/media/user/MY\040STICK vfat rw 0 0
systemd-1 /mnt autofs rw 0 0
//nas/share /mnt cifs rw 0 0
/dev/sdc1 /media/user/a\134040 ext4 rw 0 0
tmpfs /mediaserver tmpfs rw 0 0

`
	want := []string{`/media/user/a\040`, "/mnt", "/run/media/user/MY STICK"}
	if got := mountedDrives(table); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
