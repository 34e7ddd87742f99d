package datafolder

import (
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"hearth/internal/data/appstate"
)

// restoreTime is the content of [HeldTicksFile].
type restoreTime struct {
	Restored time.Time `json:"restored"`
}

// RestoreTime returns when a backup was last restored into the data folder dir, or the zero time.
// If the file is damaged, it logs that, and returns the time at which the file was written.
func RestoreTime(dir string, log *slog.Logger) time.Time {
	saved := appstate.ReadOptional[restoreTime](dir, HeldTicksFile, log)
	if info, err := os.Stat(filepath.Join(dir, HeldTicksFile)); err == nil && saved.Restored.IsZero() {
		return info.ModTime()
	}
	return saved.Restored
}

// SetRestoreTime sets the result of [RestoreTime].
func SetRestoreTime(dir string, t time.Time) error {
	return appstate.WriteJSON(dir, HeldTicksFile, restoreTime{t.UTC()})
}
