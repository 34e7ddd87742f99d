package backup

import (
	"cmp"
	"errors"
	"fmt"
	"syscall"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/base/macos"
	"hearth/relay/backup/recovery"
)

// ErrRunning is returned when another backup is in progress.
var ErrRunning = errors.New("a backup is already running")

// ErrKeyFile matches errors about the content of a secret key file.
var ErrKeyFile = errors.New("invalid secret key file")

// MissingError reports that the configured folder or its marker file is missing, usually
// because a network share is not mounted.
type MissingError struct {
	Folder string
}

func (e *MissingError) Error() string {
	return fmt.Sprintf("backup folder %s is not available", e.Folder)
}

// Hint returns the remedy.
func (*MissingError) Hint() string {
	return "mount its share or disk. If the disk is new, choose the folder again under Backups, or with hearth backup --keep N DIR, which keeps N backups"
}

// NoFolderError reports that a newly selected folder does not exist.
type NoFolderError struct {
	Folder string
}

func (e *NoFolderError) Error() string {
	return fmt.Sprintf("backup folder %s does not exist: create it or mount its share", e.Folder)
}

// AccessError reports that a folder is not writable.
type AccessError struct {
	Folder string
	Err    error
}

func (e *AccessError) Error() string {
	reason := e.Err
	if errno, ok := errors.AsType[syscall.Errno](reason); ok { // omits the name of a temporary file
		reason = errno
	}
	return fmt.Sprintf("cannot write to %s (%v)", e.Folder, reason)
}

// Hint returns the remedy.
func (e *AccessError) Hint() string {
	if errors.Is(e.Err, syscall.EROFS) {
		// Without the "-", systemd does not start the service while the path is missing.
		return "mount it read-write; for a systemd service, add ReadWritePaths=-" + e.Folder + " to its unit, naming the mount point if it is a share"
	}
	return cmp.Or(macos.Advice(e.Err), "give the user that runs Hearth write access")
}

func (e *AccessError) Unwrap() error { return e.Err }

// ForeignFolderError reports that a folder belongs to another relay. Using it would
// eventually prune that relay's backups.
type ForeignFolderError struct {
	Folder string
	Relay  string // ID of the other relay
}

func (e *ForeignFolderError) Error() string {
	return fmt.Sprintf("folder %s contains the backups of another relay (%.8s…): choose a different folder", e.Folder, e.Relay)
}

// NoSpaceError reports insufficient disk space for a backup.
type NoSpaceError struct {
	Folder     string
	Need, Free uint64 // bytes; Need is a lower bound, or 0 if it is unknown

	hasReserve bool // Free excludes the relay's reserve
}

func (e *NoSpaceError) Error() string {
	need := "more room"
	if e.Need > 0 {
		need = "at least " + humanize.Bytes(e.Need)
	}

	free := "only " + humanize.Bytes(e.Free) + " free"
	if e.Free == 0 {
		free = "no free space"
	}
	if e.hasReserve {
		free += " besides the relay's reserve"
	}
	return fmt.Sprintf("a backup needs %s, but %s has %s: free some space", need, e.Folder, free)
}

// CauseCode returns [cause.NoSpace].
func (*NoSpaceError) CauseCode() cause.Code { return cause.NoSpace }

// fullError is the error of a write to a full disk. It matches ENOSPC on every system.
type fullError struct{ err error }

func (e fullError) Error() string { return e.err.Error() + ": free some space" }

func (fullError) CauseCode() cause.Code { return cause.NoSpace }

func (e fullError) Unwrap() []error { return []error{e.err, syscall.ENOSPC} }

// UnreadableError reports that a new backup failed verification and was deleted.
type UnreadableError struct {
	Folder string
	Err    error
}

func (e *UnreadableError) Error() string {
	return fmt.Sprintf("the new backup in %s failed verification and was deleted: %v; check the disk", e.Folder, e.Err)
}

func (e *UnreadableError) Unwrap() error { return e.Err }

// DecryptError reports that no supplied key decrypts a backup.
type DecryptError struct {
	Path string
	Err  error // underlying error; nil if no key was supplied

	// Recipient is the public key that the backup's folder or bucket records for it, if any.
	Recipient string
}

func (e *DecryptError) Error() string {
	needed := "the recovery file that was in use when it was made"
	if e.Recipient != "" {
		needed = fmt.Sprintf("the recovery file of key %s, whose public key is %s", recovery.KeyID(e.Recipient), recovery.Abbreviate(e.Recipient))
	}

	if e.Err == nil {
		return fmt.Sprintf("%s is encrypted: it needs %s", e.Path, needed)
	}
	return fmt.Sprintf("%s is encrypted to another key: it needs %s", e.Path, needed)
}

func (e *DecryptError) Unwrap() error { return e.Err }

// CauseCode returns [cause.Encrypted].
func (*DecryptError) CauseCode() cause.Code { return cause.Encrypted }
