package datafolder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"hearth/internal/base/durable"
)

// Names of the files in a data folder.
const (
	BlobsDir       = "blobs"              // may be a link to another disk; absent until first used
	AdoptedFile    = "adopted-blobs.json" // the blobs that the latest restore kept for the old data
	BlobStoreFile  = "blob-store"         // the location of the bucket that holds the blobs, once it is checked
	folderIDFile   = "folder-id"          // see FolderID
	folderStatFile = "folder-id.json"     // what the file system last reported about folder-id
	AlertsFile     = "alerts.json"
	AddressesFile  = "addresses.json" // the last address of each access key
	DigestsFile    = "digests"        // a cache for searches and charts, with content of the streams
	FetchesFile    = "fetches.json"
	UnsentFile     = "unsent.json"      // the problems that a channel has not accepted
	SuspectsFile   = "corrupt.json"     // what the next start verifies first
	HoldFile       = "held-ticks.json"  // see Hold
	AcceptedFile   = "accepted-id.json" // see AcceptedID

	// SettingsFile belongs to the program. The relay backs it up, restores it and reads blob_store.
	SettingsFile = "settings.json"

	// BackupSettingsFile holds a backup's settings that a restore could neither read nor put in place.
	BackupSettingsFile = "settings-from-backup.json"
)

// Files lists the files that a restore replaces. The database is last, so that everything
// else is in place before it.
var Files = []string{IdentityFile, AcceptedFile, CAFile, SettingsFile, BackupSettingsFile, AdoptedFile, HoldFile, DatabaseFile}

// CheckLinks fails if dir or one of its [Files] is a dangling symbolic link.
func CheckLinks(dir string) error {
	for _, name := range Files {
		if _, err := durable.Resolve(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// FindDatabase returns the path of the database in dir. The error wraps fs.ErrNotExist if
// it is missing.
func FindDatabase(dir string) (string, error) {
	if err := CheckLinks(dir); err != nil {
		return "", err
	}
	path := filepath.Join(dir, DatabaseFile)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("no relay data in %s: %w", dir, fs.ErrNotExist)
	}
	return path, nil
}
