package datafolder

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

var folderIDMu sync.Mutex

// FolderID identifies a data folder to the buckets, backup folders and linked blobs that it
// owns. It changes when the folder is copied, moved or restored elsewhere, because it covers a
// random file that no backup has, that file's identity in the file system, and its path.
func FolderID(dir string) (string, error) { return folderID(dir, statFile) }

func folderID(dir string, stat func(path string) (fileStat, error)) (string, error) {
	folderIDMu.Lock()
	defer folderIDMu.Unlock()

	path := filepath.Join(dir, folderIDFile)
	random, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		random = []byte(rand.Text() + "\n")
		err = durable.WriteFile(path, random)
	}
	if err != nil {
		return "", err
	}

	current, err := stat(path)
	if err != nil {
		return "", err
	}
	number, err := firstNumber(dir, current)
	if err != nil {
		return "", err
	}

	if path, err = filepath.Abs(path); err != nil {
		return "", err
	}
	if path, err = durable.EvalSymlinks(path); err != nil {
		return "", err
	}

	sum := sha256.Sum256(fmt.Appendf(random, "%d %s", number, path))
	return fmt.Sprintf("%x", sum[:16]), nil
}

// fileStat tells a file from its copies. The times are in Unix nanoseconds.
type fileStat struct {
	Number   uint64 `json:"number"`
	Changed  int64  `json:"changed"`
	Modified int64  `json:"modified"`
}

// sameFile reports whether s describes the file that was seen before. A copy has a new number
// and a new change time. A new mount of FUSE, FAT or a share may give a new number, and chown
// gives a new change time.
func (s fileStat) sameFile(before fileStat) bool {
	// FAT and exFAT store no change time, and report the modification time after a new mount.
	return s.Number == before.Number || s.Changed == before.Changed || s.Changed == before.Modified
}

// firstNumber returns the number that a file had when it was first seen. It keeps what it has
// seen in folderStatFile in dir.
func firstNumber(dir string, current fileStat) (uint64, error) {
	var seen struct {
		First uint64   `json:"first"`
		Last  fileStat `json:"last"`
	}
	found, err := appstate.ReadRequired(dir, folderStatFile, &seen)
	if err != nil && !errors.Is(err, appstate.ErrCorrupt) {
		return 0, err
	}

	if !found || !current.sameFile(seen.Last) {
		seen.First = current.Number
	} else if current == seen.Last {
		return seen.First, nil
	}

	seen.Last = current
	_ = appstate.WriteJSON(dir, folderStatFile, seen) // the disk may be full or read-only; the next call tries again
	return seen.First, nil
}
