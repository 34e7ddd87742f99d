package backup

import (
	"context"
	"encoding/json"
	"slices"

	"hearth/internal/base/escape"
	"hearth/relay/backup/recovery"
)

// A copy of the recovery file may name a place that no longer gets backups. So a change of the
// destination leaves the new address in the former one. Anyone who can write there can forge
// it, so readers only show it.
const (
	movedName = "hearth-moved.json"
	movedNote = "The Hearth relay that made these backups now backs up to another place."

	// maxMovedSize is the read limit, and maxMovedLength limits the address that is shown, in bytes.
	maxMovedSize   = 32 << 10
	maxMovedLength = 300
)

// moved is the content of the file movedName.
type moved struct {
	Note string `json:"note"`
	To   string `json:"to"`
}

// readMoved returns the new address in a place with the given files, or "". A note that is
// unreadable must not prevent a restore.
func readMoved(sizes map[string]int64, read func(name string) ([]byte, error)) string {
	if size := sizes[movedName]; size == 0 || size > maxMovedSize {
		return ""
	}

	data, err := read(movedName)
	if err != nil {
		return ""
	}

	var m moved
	if err := json.Unmarshal(data, &m); err != nil {
		return ""
	}
	return escape.Abbreviate(m.To, maxMovedLength)
}

// recordMove leaves the address of to in the destination of from. A failure is only logged,
// because a dead disk is a common reason for a move.
func (mgr *Manager) recordMove(from, to Plan) {
	if to.Folder == "" {
		return
	}

	if from.Folder != "" {
		err := mgr.accessBriefly(from, func(ctx context.Context, d destination) error { return writeMoved(ctx, d, to) })
		if err != nil && !from.Own { // the default folder may never have existed
			mgr.log.Warn("cannot leave the new address with the earlier backups", "folder", from.Folder, "error", err)
		}
	}

	// This comes last, because both plans may name one place.
	_ = mgr.accessBriefly(to, removeMoved) // each backup tries again
}

// accessBriefly calls do with the destination of p, and gives up after prepareTimeout.
func (mgr *Manager) accessBriefly(p Plan, do func(context.Context, destination) error) error {
	d, err := mgr.open(p)
	if err != nil {
		return err
	}
	defer d.close()

	ctx, cancel := context.WithTimeout(context.Background(), prepareTimeout)
	defer cancel()

	w := &watchdog{mgr: mgr, plan: p, timeout: prepareTimeout}
	return w.run(ctx, func(ctx context.Context) error { return do(ctx, d) })
}

// writeMoved writes the note, if this data folder owns d.
func writeMoved(ctx context.Context, d destination, to Plan) error {
	if _, err := d.readMarker(ctx); err != nil {
		return err
	}

	address := to.Folder
	if to.remote() {
		address = recovery.Places{Bucket: to.Bucket.URL, Endpoint: to.Bucket.Endpoint}.Describe()
	}

	data, err := json.MarshalIndent(moved{Note: movedNote, To: address}, "", "  ")
	if err != nil {
		return err
	}
	return d.writeFile(ctx, movedName, append(data, '\n'))
}

// removeMoved removes the note, if this data folder owns d.
func removeMoved(ctx context.Context, d destination) error {
	names, err := d.names(ctx)
	if err != nil || !slices.Contains(names, movedName) {
		return err
	}

	if _, err := d.readMarker(ctx); err != nil {
		return err
	}
	return d.remove(ctx, movedName)
}
