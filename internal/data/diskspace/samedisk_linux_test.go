package diskspace

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestDisksBelow(t *testing.T) {
	sys := t.TempDir()
	for _, partition := range []string{"sda/sda1", "sda/sda2", "sdb/sdb1", "sdc/sdc1"} {
		dir := filepath.Join(sys, partition)
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(dir+"/partition", nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for link, target := range map[string]string{"md0/slaves/sda2": "sda/sda2", "md0/slaves/sdb1": "sdb/sdb1", "dm-0/slaves/md0": "md0"} {
		link = filepath.Join(sys, link)
		if err := errors.Join(os.MkdirAll(filepath.Dir(link), 0o700), os.Symlink(filepath.Join(sys, target), link)); err != nil {
			t.Fatal(err)
		}
	}

	for device, want := range map[string][]string{"sda/sda1": {"sda"}, "sdc": {"sdc"}, "dm-0": {"dm-0", "md0", "sda", "sdb"}, "gone": nil} {
		var got []string
		for _, disk := range disksBelow(filepath.Join(sys, device)) {
			got = append(got, filepath.Base(disk))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s is on %q, want %q", device, got, want)
		}
	}
}

func TestDisksOfMount(t *testing.T) {
	const mountinfo = `31 1 0:30 /@home /home rw shared:1 - btrfs /dev/mapper/absent rw,subvol=/@home
3 1 0:30 /@backups /mnt/my\040backups rw - btrfs /dev/mapper/absent rw,subvol=/@backups
40 1 0:41 / /tank/data rw - zfs tank/data rw
41 1 0:42 / /tank rw - zfs tank rw
50 1 0:50 / /mnt/nas rw - nfs4 nas:/export rw
`
	subvolume := []string{"/dev/mapper/absent"}
	for id, want := range map[uint64][]string{31: subvolume, 3: subvolume, 40: {"tank"}, 41: {"tank"}, 50: nil, 4: nil} {
		if got := disksOfMount(mountinfo, id); !slices.Equal(got, want) {
			t.Errorf("mount %d is on %q, want %q", id, got, want)
		}
	}
}

func TestUpperDir(t *testing.T) {
	const mountinfo = `7 1 0:30 / /merged rw - overlay overlay rw,lowerdir=/low,upperdir=/my\040disk/up,workdir=/work
8 1 0:31 / /fixed ro - overlay overlay ro,lowerdir=/a:/b
9 1 0:32 / /other rw - fuse.pool pool rw,upperdir=/up
`
	for id, want := range map[uint64]string{7: "/my disk/up", 8: "", 9: "", 10: ""} {
		if got := upperDir(mountinfo, id); got != want {
			t.Errorf("mount %d writes to %q, want %q", id, got, want)
		}
	}
}

func TestInMemory(t *testing.T) {
	for path, want := range map[string]bool{"/dev/shm": true, "/proc": false, "/dev/shm/missing": false} {
		if got := InMemory(path); got != want {
			t.Errorf("%s: got %t, want %t", path, got, want)
		}
	}
}
