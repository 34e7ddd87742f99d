package datadir

import (
	"log/slog"
	"time"

	"hearth/internal/appstate"
)

// restoreTime is the content of [RestoreFile].
type restoreTime struct {
	Restored time.Time `json:"restored"`
}

// RestoreTime returns when a backup was last restored into the data folder dir, or the zero time.
// It only logs a file that it cannot read.
func RestoreTime(dir string, log *slog.Logger) time.Time {
	return appstate.ReadOptional[restoreTime](dir, RestoreFile, log).Restored
}

// SetRestoreTime sets the result of [RestoreTime].
func SetRestoreTime(dir string, t time.Time) error {
	return appstate.WriteJSON(dir, RestoreFile, restoreTime{t.UTC()})
}
