package relay

import (
	"context"
	"errors"
	"fmt"

	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
)

// InUseError reports that another process has locked the data folder or its database.
type InUseError struct {
	Dir string
}

func (e *InUseError) Error() string {
	return fmt.Sprintf("the data in %s is in use by another Hearth: stop it, or choose another data folder", e.Dir)
}

// databaseInUseError is an [*InUseError] whose message names the linked database.
type databaseInUseError struct {
	*datafolder.DatabaseInUseError
	dir string
}

func (e databaseInUseError) Unwrap() error { return &InUseError{Dir: e.dir} }

// FolderError reports that the data folder cannot be used.
type FolderError struct {
	Dir string
	Err error
}

func (e *FolderError) Error() string {
	text := fmt.Sprintf("the data folder %s cannot be used: %v", e.Dir, e.Err)
	if errors.Is(e.Err, errors.ErrUnsupported) {
		return text
	}
	return text + "; make it writable, or choose another one"
}

func (e *FolderError) Unwrap() error { return e.Err }

// lockError converts a failure to lock dir to this package's error types.
func lockError(ctx context.Context, dir string, err error) error {
	switch database, linked := errors.AsType[*datafolder.DatabaseInUseError](err); {
	case linked:
		return databaseInUseError{DatabaseInUseError: database, dir: dir}
	case errors.Is(err, datafolder.ErrInUse):
		return &InUseError{Dir: dir}
	case ctx.Err() != nil:
		return context.Cause(ctx)
	default:
		return &FolderError{Dir: dir, Err: err}
	}
}

// UnfinishedError reports that a restore, repair or erasure was interrupted after staging its
// data. [Open] completes it.
type UnfinishedError struct {
	Dir string
}

func (e *UnfinishedError) Error() string {
	return fmt.Sprintf("a restore, repair or erasure in %s was interrupted: start the relay to complete it", e.Dir)
}

// NewerError reports that a restore would discard data that is not in the backup.
type NewerError struct {
	Dir     string
	Streams []RestoredStream // all streams; see [RestoredStream.Lost]
	Ahead   []string         // as in [Restored]

	// Unreadable is set if the current data could not be read for comparison.
	Unreadable error
}

func (e *NewerError) Error() string {
	if e.Unreadable != nil {
		return fmt.Sprintf("cannot compare the data in %s with the backup: %v", e.Dir, e.Unreadable)
	}
	lost := 0
	for _, s := range e.Streams {
		if s.Lost() {
			lost++
		}
	}
	return fmt.Sprintf("%s has data that is not in the backup: %d of its streams would be truncated, replaced or removed", e.Dir, lost)
}

func (e *NewerError) Unwrap() error { return e.Unreadable }

// IncompleteError reports that a backup lacks blobs that the relay does not have either,
// that a stream has lost both copies of a pack, or that the backup's file is damaged.
type IncompleteError struct {
	LackingBlobs []admin.StreamRef
	Streams      []RestoredStream // all streams, as in [NewerError]
	DamagedFile  bool             // the backup's file has damaged blobs

	LostStreams  []string          // have lost both copies of a pack
	DamagedPacks []protocol.BlobID // the copies that are missing or corrupt
}

func (e *IncompleteError) Error() string {
	if len(e.LostStreams) > 0 {
		return fmt.Sprintf("the backup lacks older entries of the streams %q, because both copies of a pack are missing or damaged; "+
			"an incremental backup needs the folder %s beside it", e.LostStreams, backup.BlobsFolder)
	}

	const damaged = "stored files in the backup are damaged, so its checksum cannot confirm its settings, keys and rules; its entries are intact"
	if len(e.LackingBlobs) == 0 {
		return damaged + ", and the relay has sound copies of those files"
	}

	var names []string
	for _, ref := range e.LackingBlobs {
		names = append(names, ref.Name)
	}
	if e.DamagedFile {
		return fmt.Sprintf("%s, but the folders %q may lose some files", damaged, names)
	}
	return fmt.Sprintf("the backup lacks files of the folders %q, or they are damaged; an incremental backup needs the folder %s beside it", names, backup.BlobsFolder)
}
