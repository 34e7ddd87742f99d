package datafolder

import (
	"errors"
	"path/filepath"
	"time"

	"hearth/internal/data/appstate"
)

// LossFile holds a [Loss], so that its warning outlasts a restart.
const LossFile = "database-lost.json"

// Loss records that an empty database has replaced a missing one.
type Loss struct {
	Time     time.Time `json:"time"`
	Timeline string    `json:"timeline"` // the first of the empty database
}

// RecordLoss saves a loss in the data folder dir.
func RecordLoss(dir string, l Loss) error {
	return appstate.WriteJSON(dir, LossFile, l)
}

// ReadLoss returns the recorded loss. A damaged file still proves a loss, whose fields are then zero.
func ReadLoss(dir string) (l Loss, found bool) {
	found, err := appstate.ReadRequired(dir, LossFile, &l)
	if err != nil {
		return Loss{}, errors.Is(err, appstate.ErrCorrupt)
	}
	return l, found
}

// ForgetLoss removes the recorded loss, if any.
func ForgetLoss(dir string) error {
	return appstate.Remove(filepath.Join(dir, LossFile))
}
