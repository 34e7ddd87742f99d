package foldersync

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"syscall"

	"hearth/internal/base/cause"
	"hearth/internal/base/macos"
	"hearth/relay/client"
)

// Errors that affect a whole folder. Those of package client are also passed on.
var (
	ErrMissing       = errors.New("the folder is missing or not mounted")
	ErrInUse         = errors.New("another Hearth process is syncing this folder")
	ErrCopy          = errors.New("another copy of this data folder syncs the directory") // its path follows
	ErrStateReplaced = errors.New("the data folder was replaced while the folder synced") // open the folder again
	ErrNotSynced     = errors.New("not a synced folder")
	ErrOtherStream   = errors.New("the folder belongs to another stream")
	ErrNested        = errors.New("synced folders cannot contain each other")
	ErrNotFolder     = errors.New("the stream holds an app's data, not a folder; choose another name")
	ErrNewerFormat   = errors.New("a newer version of Hearth has synced this folder; update Hearth")
	ErrOldFormat     = errors.New("the folder has format 1, which cannot free space")
	ErrNotOwner      = errors.New("only the relay's computer or an administrator can free up space")
	ErrState         = errors.New("cannot use the sync state")
)

// MovedError means that another computer has moved the folder. [Folder.Move] follows it.
type MovedError struct {
	Stream string
	forked bool // the move began at an earlier stream, which a restore had brought back
}

func (e *MovedError) Error() string {
	return fmt.Sprintf("the folder has moved to the stream %q, which has a new passphrase", e.Stream)
}

// Errors that affect one path.
var (
	errChanged   = errors.New("the file keeps changing")
	errSymlink   = errors.New("symbolic links are not synced")
	errMount     = errors.New("other file systems within the folder are not synced")
	errUnmounted = errors.New("the directory is no longer mounted, so nothing in it is synced or deleted; mount it again, or move its files into it. Removing the directory deletes its files on the other computers")
	errTooLarge  = errors.New("larger than the limit")
	errSpecial   = errors.New("not a regular file")
	errCollision = errors.New("another name here differs only in case; rename one of them")
	errDuplicate = errors.New("the name exists in two Unicode forms, so neither is synced; rename one of them")
	errWindows   = errors.New("the name is not allowed on Windows; rename it on another computer")
	errName      = errors.New("this disk does not allow the name; rename it on another computer")
	errOpen      = errors.New("another program may have the file open")
	errWriting   = errors.New("a program has the file open for writing, so it is neither replaced nor deleted; close it in that program")
	errGrowing   = errors.New("the file is still being written")
	errLost      = cause.New(`the relay has lost the content`, `run "hearth verify --repair" on the relay, restart the sync on a computer that has the file, get it with "hearth restore BACKUP --to DIR", or run "hearth cleanup DIR --give-up"`)
	errLastCopy  = errors.New("it stays as it is, because the relay lacks this content and does not take it")
	errPurged    = errors.New("its content was removed from the relay for good, so it stays on this computer only")
	errDeleted   = errors.New("it was deleted from the folder before this computer joined or was restored, so it stays on this computer only")
	errInTheWay  = errors.New("it must make way for the folder's current version, but cannot become a conflict copy") // the cause follows
	errRenaming  = errors.New("the deletion waits until the new name")                                                // the name follows
	errRemoving  = errors.New("the deletion waits until no more files are removed")                                   // which is not shown
	errReplacing = errors.New("it replaces a directory")                                                              // the deletion for which it waits follows
	errOccupied  = errors.New("the deletion waits for a file within")                                                 // which is reported instead

	errInvalidVersion = errors.New("the relay holds an invalid version")
	errSplitWriter    = errors.New("a computer with an emptied index has sent an invalid version; update Hearth there, and follow the advice that it shows")
	errForeign        = errors.New("a program without the passphrase wrote them; no file is affected. Make that program use another name, or revoke its access key")
)

// fileError is a failure that affects only one path. Any other error ends a pass.
type fileError struct {
	path string
	err  error
}

func (e *fileError) Error() string { return e.path + ": " + e.err.Error() }
func (e *fileError) Unwrap() error { return e.err }

// failFile returns err as a [*fileError] without system call details, or nil if err is nil.
func failFile(name string, err error) error {
	if err == nil {
		return nil
	}
	advice := macos.Advice(err)
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		err = e.Err
	} else if e, ok := errors.AsType[*os.LinkError](err); ok {
		err = e.Err
	}
	if isGone(err) {
		err = errChanged
	}
	const accessDenied, sharingViolation, lockViolation syscall.Errno = 5, 32, 33
	inUse := err == accessDenied || err == sharingViolation || err == lockViolation //nolint:errorlint // only once
	if runtime.GOOS == "windows" && inUse {
		err = fmt.Errorf("%w: %w", errOpen, err)
	}
	if advice != "" {
		err = cause.WithHint(err, advice)
	}
	return &fileError{name, err}
}

// isGone reports whether err means that a path or its parent was removed or replaced.
func isGone(err error) bool { return isAny(err, fs.ErrNotExist, syscall.ENOTDIR) }

// isDataLoss reports whether err means that the relay was restored or wiped.
func isDataLoss(err error) bool {
	return isAny(err, client.ErrNotFound, client.ErrReplaced, client.ErrAhead, client.ErrDiverged)
}

// isPermanent reports whether retrying is pointless. A refused access key is retried,
// because a local relay changes its token when it restarts.
func isPermanent(err error) bool {
	_, moved := errors.AsType[*MovedError](err)
	return moved || isAny(err, ErrMissing, ErrStateReplaced, ErrInUse, ErrNotFolder, ErrNewerFormat, errSplit, client.ErrWrongPassphrase, client.ErrCorrupt)
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}
