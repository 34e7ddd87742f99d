package backup

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/store/blobstore"
)

const (
	namePrefix, nameSuffix, encryptedSuffix = "hearth-", ".backup", ".age"

	// nameTimeLayout formats UTC times without colons, which some file systems reject.
	nameTimeLayout = "20060102T150405Z"
)

// destination is a backup folder or a bucket.
type destination interface {
	// prepare marks the destination as the relay's, and claims it unless it has an owner.
	prepare(ctx context.Context) error

	// takeOver makes this data folder the owner.
	takeOver(ctx context.Context) error

	// readMarker returns the classified marker, reconciled with the files. If
	// another data folder is the owner, it also returns an error that matches bucket.ErrOtherCopy.
	readMarker(ctx context.Context) (marker, error)
	writeMarker(ctx context.Context, m marker) error

	// names lists the files beside the backups.
	names(ctx context.Context) ([]string, error)
	readFile(ctx context.Context, name string) ([]byte, error)
	writeFile(ctx context.Context, name string, data []byte) error

	// openFile opens a backup's file, and bypasses the page cache where it can.
	openFile(ctx context.Context, name string) (io.ReadCloser, error)

	// remove is for a [pruner] and for [removeMoved]. It ignores a file that does not exist.
	remove(ctx context.Context, name string) error

	// copies returns the store of the incremental backups.
	copies() blobstore.Store

	// lockCopies fails if a backup in progress may need any of the copies, and otherwise keeps
	// new ones from relying on them until release is called.
	lockCopies(ctx context.Context) (release func(), err error)

	// workFolder returns the folder in which a backup is written and verified.
	workFolder() folder

	// removeTempFiles cleans up after an interrupted backup.
	removeTempFiles(ctx context.Context) error

	// upload copies blobs ahead of the backup's snapshot, and returns their size. A destination
	// that reports its own progress returns a nil rest, which is the progress of the job.
	upload(ctx context.Context, copies *blobstore.Listing, progress Progress) (size uint64, rest Progress, err error)

	// advance reports that size more bytes of entries are in packs. It is for a destination that reports its own progress.
	advance(size int)

	// setLimit limits uploads, in bytes per second.
	setLimit(limit int64)

	// commit installs a verified file of the work folder as the newest backup. Only an
	// incremental one has a blob list. runs is the marker's next value of Runs.
	commit(ctx context.Context, part string, e entry, list []byte, runs uint64) error

	// isFull reports whether deleting backups can end an error.
	isFull(err error) bool

	// risk returns why the destination may not return the files that this run has seen.
	risk() bucket.Risk

	// note returns findings about the destination's settings, in sentences.
	note(ctx context.Context) string

	close()
}

// unusedName returns a backup file name that does not exist yet. Only a guest has a prefix.
func unusedName(ctx context.Context, d destination, prefix string, created time.Time, encrypted bool) (string, error) {
	used, err := d.names(ctx)
	if err != nil {
		return "", err
	}

	for n := 1; ; n++ {
		name := prefix + namePrefix + created.UTC().Format(nameTimeLayout)
		if n > 1 { // same second, or the clock was set back
			name += fmt.Sprintf("-%d", n)
		}

		name += nameSuffix
		if encrypted {
			name += encryptedSuffix
		}

		if !slices.Contains(used, name) && !slices.Contains(used, name+listSuffix) { // a renamed backup leaves its list
			return name, nil
		}
	}
}
