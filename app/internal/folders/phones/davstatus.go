package phones

import (
	"errors"
	"io/fs"
	"net/http"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/relay/guard"
)

const (
	bringBackAdvice = `On the computer, choose "Free up space on this computer" and then "Bring back", or remove the line in .hearthignore.local.`
	goneAdvice      = "It may have been moved or deleted. The folder's history on the computer can restore a deleted file."
)

// explained has the errors of the file layer whose own texts would not help the phone's user.
var explained = []struct {
	err     error
	status  int
	message string
}{
	{foldersync.ErrNotFound, http.StatusNotFound, "This file or directory is not on the computer. " + goneAdvice},
	{foldersync.ErrNoParent, http.StatusConflict, "The directory for this file is not on the computer. " + goneAdvice},
	{foldersync.ErrTargetLeftOff, http.StatusForbidden, "This directory or name is left off the computer. " + bringBackAdvice},
}

// statuses maps the other errors of the file layer.
var statuses = []struct {
	err    error
	status int
}{
	{foldersync.ErrCollision, http.StatusConflict},
	{foldersync.ErrExists, http.StatusMethodNotAllowed},
	{foldersync.ErrIsDir, http.StatusMethodNotAllowed},
	{foldersync.ErrForbidden, http.StatusForbidden},
	{foldersync.ErrName, http.StatusBadRequest},
	{foldersync.ErrPrecondition, http.StatusPreconditionFailed},
	{foldersync.ErrTooLarge, http.StatusRequestEntityTooLarge},
	{foldersync.ErrNoSpace, http.StatusInsufficientStorage},
}

// statusOf returns the status and the text for an error of the file layer or of
// [guard.StreamBody]. Any other error is 503, since apps delete their copies after a 404.
// The text names no path on the computer.
func statusOf(err error) (status int, message string) {
	if incomplete, ok := errors.AsType[*foldersync.IncompleteError](err); ok {
		return http.StatusServiceUnavailable, describeIncomplete(incomplete)
	}
	if errors.Is(err, foldersync.ErrIncomplete) || errors.Is(err, foldersync.ErrUnsavedCopy) {
		return http.StatusServiceUnavailable, err.Error()
	}
	if errors.Is(err, foldersync.ErrUnavailable) {
		return http.StatusServiceUnavailable, "The folder or file is not available now. On the computer, check that the folder's " +
			"disk is connected, that the folder syncs, and that no program has the file open."
	}

	for _, known := range explained {
		if errors.Is(err, known.err) {
			return known.status, known.message
		}
	}

	for _, known := range statuses {
		if !errors.Is(err, known.err) {
			continue
		}
		if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
			return known.status, known.err.Error() + ": " + pathErr.Err.Error()
		}
		return known.status, err.Error()
	}

	switch {
	case cause.Has[*guard.TooLargeError](err):
		return http.StatusRequestEntityTooLarge, err.Error()
	case cause.Has[*guard.EncodingError](err):
		return http.StatusUnsupportedMediaType, err.Error()
	case cause.Has[*guard.BodyError](err):
		return http.StatusBadRequest, "The upload was interrupted. Send it again."
	}
	return http.StatusServiceUnavailable, "The computer could not read or write the file. Try again later."
}

// describeIncomplete names the files that the computer lacks, and says how to get them.
func describeIncomplete(err *foldersync.IncompleteError) string {
	if errors.Is(err, foldersync.ErrLeftOff) {
		return "Some files are left off the computer, such as " + err.Examples() + ". " + bringBackAdvice
	}
	return "Some files have not arrived on the computer, such as " + err.Examples() + ". Check that the folder syncs there, and try again."
}
