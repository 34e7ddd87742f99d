package datafolder

import (
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
)

const (
	// recoveryCopiesFile lists the safest known copy of each key's recovery file, oldest first.
	recoveryCopiesFile = "recovery-copies.json"

	// maxRecoveryCopies limits that list. An earlier key matters only if the owner returns to it.
	maxRecoveryCopies = 16
)

// ReadRecoveryCopies returns the copies that the data folder dir knows. An unreadable file has none.
func ReadRecoveryCopies(dir string) []admin.RecoveryCopy {
	return appstate.ReadOptional[[]admin.RecoveryCopy](dir, recoveryCopiesFile, nil)
}

// WriteRecoveryCopies replaces the known copies, and drops the oldest of too many.
func WriteRecoveryCopies(dir string, copies []admin.RecoveryCopy) error {
	newest := copies[max(0, len(copies)-maxRecoveryCopies):]
	return appstate.WriteJSON(dir, recoveryCopiesFile, newest)
}
