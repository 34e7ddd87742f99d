package recovery

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/base/durable"
	"hearth/internal/data/diskspace"
	"hearth/relay/admin"
)

// The files that mark a synced folder and a backup folder.
const (
	syncMarker   = ".hearth-sync"
	backupMarker = "hearth-backups.json"
)

// MountFolders are where Linux and macOS mount memory sticks and shares.
var MountFolders = []string{"/media/", "/run/media/", "/mnt/", "/Volumes/"}

// PlacesOf returns the places of a relay's backups. It omits the default backup folder, which is
// lost with the relay, and must not replace the folder in a file from before that loss.
func PlacesOf(v admin.Values, b admin.Bucket) Places {
	p := Places{Relay: v.Name.Value, Bucket: b.URL, Endpoint: b.Endpoint, Region: b.Region}
	if v.BackupFolder.Origin != admin.OriginDefault {
		p.Folder = v.BackupFolder.Value
	}
	return p
}

// Describe names the backup folder and the bucket, or is empty if there is neither.
func (p Places) Describe() string {
	var names []string
	if p.Folder != "" {
		names = append(names, p.Folder)
	}

	switch {
	case p.Bucket != "" && p.Endpoint != "":
		names = append(names, p.Bucket+" at "+p.Endpoint)
	case p.Bucket != "":
		names = append(names, p.Bucket)
	}
	return strings.Join(names, " and ")
}

// NeedOtherKey returns the encrypted backups that the secret key of publicKey may not open. That
// includes those of earlier versions, which record no key.
func NeedOtherKey(list []admin.Backup, publicKey string) (others []admin.Backup) {
	for _, b := range list {
		other := b.Recipient != publicKey
		if b.Recipient == "" {
			other = b.Encrypted
		}
		if other {
			others = append(others, b)
		}
	}
	return others
}

// Exposure warns, in sentences, if a recovery file at path lies with the data that it protects.
// The file need not exist.
func Exposure(path string) string {
	for dir := realFolder(path); ; dir = filepath.Dir(dir) {
		switch {
		case exists(filepath.Join(dir, syncMarker)):
			return "This place is inside a synced folder. Anyone who can open that folder gets the recovery file, also from its history, " +
				"and after a fire you cannot reach it there."
		case IsBackupFolder(dir):
			return "This place is inside a backup folder. Anyone who gets that disk can read the backups, and the recovery file is lost with them."
		case dir == filepath.Dir(dir):
			return ""
		}
	}
}

// IsBackupFolder reports whether dir has the marker of a backup folder.
func IsBackupFolder(dir string) bool { return exists(filepath.Join(dir, backupMarker)) }

// OnThisComputer reports whether path seems to be in memory, or on the disk of the system or of the
// home folder. The file need not exist.
func OnThisComputer(path string) bool {
	dir := realFolder(path)
	if diskspace.InMemory(dir) {
		return true
	}
	if slices.ContainsFunc(MountFolders, func(prefix string) bool { return strings.HasPrefix(dir+"/", prefix) }) {
		return false
	}

	home, _ := os.UserHomeDir() // without one, every Windows drive counts as another
	return diskspace.SameDisk(dir, home) || diskspace.SameDisk(dir, "/")
}

// OnRelay reports whether the file at path is on a disk of the relay that has its data folder on
// this computer. The computer's own disk counts too. The file need not exist.
func OnRelay(path, data string) bool {
	target, err := durable.EvalSymlinks(path)
	if err != nil {
		return diskspace.SameDisk(realFolder(path), data) || OnThisComputer(path)
	}
	return diskspace.SameDisk(target, data) || OnThisComputer(target)
}

// realFolder returns the nearest existing folder above a file, as an absolute path without symbolic links.
func realFolder(path string) string {
	dir, _ := filepath.Abs(filepath.Dir(path)) // fails only without a working folder
	if resolved, err := durable.EvalSymlinks(dir); err == nil {
		return resolved
	}
	if dir == filepath.Dir(dir) {
		return dir
	}
	return realFolder(dir)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
