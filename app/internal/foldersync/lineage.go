package foldersync

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"math"
	"path/filepath"

	"hearth/app/internal/appstate"
	"hearth/relay/durable"
)

// lineage is what the history says about a local file that differs from a new head.
type lineage struct {
	descends   bool // the head descends from the base
	nothingNew bool // the head has the content of the last version that it shares with the base
	ancestor   bool // the file equals an ancestor of the head
	applied    bool // an interrupted sync has written that ancestor
	unseen     bool // the file's content was lost when a version replaced it, and has not returned

	joining  bool // the head is older than the join, and has never been applied
	resuming bool // the directory held the head when it was forgotten
}

func (r *round) lineage(l local, f fileState) (n lineage, err error) {
	head, base, device := f.head.Vector, f.base.Vector, r.marker.Device
	n.descends = head.after(base)

	// A cloned computer shares the device, so a higher counter alone proves no descent.
	cloned := n.descends && base[device] > 0 && head[device] > base[device]
	next := uint64(math.MaxUint64)

	var common record // the last version that both include
	if n.descends {
		common = f.base
	}

	var replacement vector // of the version that makes the file unseen

	err = r.index.versions(l.Path, func(v record, seq uint64) error {
		if !head.includes(v.Vector) {
			return nil
		}

		if counter := v.Vector[device]; cloned && counter > base[device] && counter < next {
			next = counter
			n.descends = v.Previous == base[device]
		}

		if base.includes(v.Vector) && v.Vector.after(common.Vector) {
			common = v
		}

		if seq <= r.index.joined {
			n.applied = false // the earlier version was replaced before this computer could write it
		}
		if l.sameContent(v) && !base.includes(v.Vector) {
			n.ancestor = true
			n.applied = seq <= r.pulledBefore || n.applied
		}

		if v.replacesLost(l.record) && !base.includes(v.Vector) {
			replacement = v.Vector
		} else if l.sameContent(v) && v.Vector.after(replacement) {
			replacement = nil
		}

		if base == nil && maps.Equal(v.Vector, head) {
			n.joining = seq <= r.index.joined
			n.resuming = seq <= r.index.forgotten
		}
		return nil
	})

	n.unseen = replacement != nil
	n.nothingNew = common.Kind != kindNone && f.head.sameContent(common) && !f.head.Restored
	return n, err
}

// A forgotten folder leaves one note in the data folder: the cursor up to which its directory
// was in sync. If it joins the same stream again, its differences are edits and no conflicts.

// forgottenNote returns the directory and the name of a folder's note.
func forgottenNote(data, dir string) (notes, name string) {
	sum := sha256.Sum256([]byte(Resolve(dir)))
	return filepath.Join(data, "forgotten"), hex.EncodeToString(sum[:8]) + ".json"
}

// noteForgotten writes the note if all heads were applied. A missing note only causes conflict
// copies, so it reports no failure.
func noteForgotten(data, dir string) {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return
	}
	defer x.Close()

	behind := false
	pendingErr := x.pending(func(_ string, f fileState) { behind = behind || !f.hasApplied() })
	cursor, err := x.cursor()
	if cmp.Or(pendingErr, err) != nil || behind || cursor.Seq == 0 {
		return
	}

	notes, name := forgottenNote(data, dir)
	if durable.MakeFolder(notes) == nil {
		_ = appstate.WriteJSON(notes, name, cursor.String())
	}
}

// noteJoined records the end of the first pull, and consumes the note of a forgotten folder.
func (p *pass) noteJoined() error {
	if p.index.hasJoined {
		return nil
	}

	var cursor string
	notes, name := forgottenNote(p.options.Data, p.options.Dir)
	_ = appstate.ReadJSON(notes, name, &cursor) // most folders have none
	if err := p.index.setJoined(cursor); err != nil {
		return err
	}
	return appstate.Remove(filepath.Join(notes, name))
}
