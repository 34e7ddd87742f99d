package phones

import (
	"errors"
	"io/fs"
	"net/http"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/relay/guard"
)

// statuses maps the errors of the file layer.
var statuses = []struct {
	err    error
	status int
}{
	{foldersync.ErrNotFound, http.StatusNotFound},
	{foldersync.ErrNoParent, http.StatusConflict},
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
	if errors.Is(err, foldersync.ErrIncomplete) || errors.Is(err, foldersync.ErrUnsavedCopy) {
		return http.StatusServiceUnavailable, err.Error()
	}
	if errors.Is(err, foldersync.ErrUnavailable) {
		return http.StatusServiceUnavailable, "The folder or file is not available now. On the computer, check that the folder's " +
			"disk is connected, that the folder syncs, and that no program has the file open."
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
