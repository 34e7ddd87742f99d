package foldersync

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"path/filepath"

	"hearth/internal/appstate"
	"hearth/relay/durable"
)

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

	if skipped, err := x.skippedEntries(); err != nil || skipped > 0 {
		return // its outdated files must not count as edits; see errSplit
	}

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
func noteJoined(x *index, data, dir string) error {
	if x.hasJoined {
		return nil
	}

	notes, name := forgottenNote(data, dir)
	cursor := appstate.ReadOptional[string](notes, name, nil) // most folders have none
	if err := x.setJoined(cursor); err != nil {
		return err
	}
	return appstate.Remove(filepath.Join(notes, name))
}
