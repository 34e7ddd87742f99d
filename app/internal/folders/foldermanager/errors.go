package foldermanager

import (
	"errors"
	"syscall"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

const forgottenPassphrase = "If you have forgotten it, use the recovery file. If that does not open the folder, " +
	"first choose the file on a computer that has the folder"

// plainErrors replaces the messages that use the protocol's terms.
var plainErrors = []plainError{
	{client.ErrWrongPassphrase, "wrong passphrase. " + forgottenPassphrase},
	{client.ErrQuota, "no storage left on the relay. Raise its quota, or choose More > Delete earlier versions. A refused file keeps the space " +
		"of its uploaded part: move it out of the folder, and also remove the unfinished uploads"},
	{client.ErrForbidden, "the relay refuses the folder: this device is revoked or may only read, or the folder was erased there"},
	{client.ErrNoBlobs, "the relay is too old for this folder. Update Hearth on the relay's computer"},
	{client.ErrNotFound, "the relay no longer has the folder"},
	{client.ErrReplaced, "the folder on the relay was replaced"},
	{client.ErrAhead, "the relay was restored; try again when the folder has synced"},
	{client.ErrDiverged, "the relay was restored; try again when the folder has synced"},
	{client.ErrCorrupt, "the relay holds damaged data or another app's data under the folder's name"},
	{foldersync.ErrNotFolder, "this name belongs to an app's data, not to a folder. To keep an app out of the list of folders, give it its own space and access key"},
	{foldersync.ErrOtherStream, "this directory has synced another folder before"},
	{foldersync.ErrOldFormat, "this folder has an earlier format, which cannot delete earlier versions. Choose More > Move to a new passphrase first"},
}

// plainError is an error with a message for the window.
type plainError struct {
	err     error
	message string
}

func (e plainError) Error() string { return e.message }
func (e plainError) Unwrap() error { return e.err }

// Is lets the window, which does not know package client, recognize a wrong passphrase.
func (e plainError) Is(target error) bool {
	return target == computer.ErrWrongPassphrase && errors.Is(e.err, client.ErrWrongPassphrase)
}

// reword returns err, which may be nil, with a message that speaks of folders.
func reword(err error) error {
	if _, moved := errors.AsType[*foldersync.MovedError](err); moved {
		return plainError{err, "the folder has moved to a new passphrase. Enter it; your unsynced changes are kept. " +
			"If nobody in your household moved it, History still restores your files on this computer"}
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok && errors.Is(err, client.ErrUnavailable) {
		return plainError{err, "the relay is unavailable: " + errno.Error()}
	}
	for _, plain := range plainErrors {
		if errors.Is(err, plain.err) {
			return plainError{err, plain.message}
		}
	}
	return err
}
