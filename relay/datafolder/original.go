package datafolder

import (
	"bytes"
	"os"
	"path/filepath"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

// pathFile holds the path at which a relay or link last started, unless that was in a copy.
const pathFile = "folder-path"

// RecordPath saves the path of dir for [Original], unless dir is a copy. The caller holds the lock.
func RecordPath(dir string) error {
	path, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	path, err = durable.EvalSymlinks(path)
	if err != nil {
		return err
	}

	if path == recordedPath(dir) || Original(dir) != "" {
		return nil
	}
	return durable.WriteFile(filepath.Join(dir, pathFile), []byte(path))
}

// HasRecordedPath reports whether dir has the path that [Original] needs to recognize a copy.
func HasRecordedPath(dir string) bool { return recordedPath(dir) != "" }

func recordedPath(dir string) string {
	path, _ := os.ReadFile(filepath.Join(dir, pathFile)) // releases up to 0.7 record none
	return string(path)
}

// Original returns the data folder of which dir is a copy, or "". A folder is a copy only while its
// recorded path holds another folder of the same relay. Otherwise it counts as moved.
func Original(dir string) string {
	path := recordedPath(dir)
	if !filepath.IsAbs(path) || SameFile(dir, path) {
		return ""
	}

	same := func(relayOf func(dir string) []byte) bool {
		relay := relayOf(dir)
		return len(relay) > 0 && bytes.Equal(relay, relayOf(path))
	}
	if (same(ownRelay) || same(linkedRelay)) && !IsView(dir, path) {
		return path
	}
	return ""
}

// ownRelay returns the identity key of the relay in dir, or nil if it is unreadable.
func ownRelay(dir string) []byte {
	key, _ := os.ReadFile(filepath.Join(dir, IdentityFile))
	return key
}

// linkedRelay returns the ID of the relay to which dir is linked, or nothing if it is unreadable.
func linkedRelay(dir string) []byte {
	type link struct {
		RelayID string `json:"relay_id"`
	}
	return []byte(appstate.ReadOptional[link](dir, LinkFile, nil).RelayID)
}

// IsView reports whether own is the folder other, seen through a FUSE pool or a share. [SameFile]
// cannot tell, so IsView creates a file in own for a moment. A read-only folder counts as different.
func IsView(own, other string) bool {
	probe, err := os.CreateTemp(own, ".probe-")
	if err != nil {
		return false
	}
	_ = probe.Close() // it is empty
	defer func() { _ = os.Remove(probe.Name()) }()

	_, err = os.Lstat(filepath.Join(other, filepath.Base(probe.Name())))
	return err == nil
}

// SameFile reports whether two paths lead to one existing file or folder.
func SameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
