package datadir

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"hearth/relay/durable"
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
	data, err := json.Marshal(l)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, LossFile), append(data, '\n'))
}

// ReadLoss returns the recorded loss, if it is readable.
func ReadLoss(dir string) (l Loss, found bool) {
	data, err := readLimited(filepath.Join(dir, LossFile))
	if err == nil {
		err = json.Unmarshal(data, &l)
	}
	return l, err == nil
}

// ForgetLoss removes the recorded loss, if any.
func ForgetLoss(dir string) error {
	if err := os.Remove(filepath.Join(dir, LossFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
