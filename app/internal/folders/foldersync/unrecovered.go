package foldersync

import (
	"encoding/hex"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/escape"
	"hearth/internal/data/appstate"
)

const (
	unrecoveredFile = "unrecovered.json" // in the state directory

	// unrecoveredTime is how long a sync reports the files that a restore has dropped.
	unrecoveredTime = 30 * 24 * time.Hour
)

// unrecovered tracks the files that the relay had before it was restored or wiped, and that this
// computer cannot upload again, such as those in a directory that is left off.
type unrecovered struct {
	Since    time.Time         `json:"since"`
	Contents map[string]string `json:"files"`             // content IDs, by path
	Vectors  map[string]vector `json:"vectors,omitempty"` // by path; release 0.5 saves none

	loaded  bool
	checked uint64 // the position up to which the log lacks them; 0 if unknown
}

func hexContentID(r record) string {
	id := r.contentID()
	return hex.EncodeToString(id[:])
}

func (u *unrecovered) load(state string) {
	if !u.loaded {
		*u = appstate.ReadOptional[unrecovered](state, unrecoveredFile, nil) // it exists only after a restore
		u.loaded = true
	}
	if u.Contents == nil || time.Since(u.Since) > unrecoveredTime {
		u.Contents = make(map[string]string)
		u.Vectors = nil
	}
	if u.Vectors == nil {
		u.Vectors = make(map[string]vector)
	}
}

// save ignores errors, because a full disk must not keep a sync from uploading what the relay lacks.
func (u *unrecovered) save(state string) {
	if len(u.Contents) == 0 {
		_ = appstate.Remove(filepath.Join(state, unrecoveredFile))
		return
	}
	_ = appstate.WriteJSON(state, unrecoveredFile, u)
}

// add notes heads whose content this computer lacks.
func (u *unrecovered) add(state string, heads []record) {
	u.checked = 0
	if len(heads) == 0 {
		return
	}

	u.load(state)
	u.Since = time.Now()
	for _, head := range heads {
		u.Contents[head.Path] = hexContentID(head)
		u.Vectors[head.Path] = head.Vector
	}
	u.save(state)
}

// isRecovered reports whether the log has the missing version of a path, or a later edit or deletion.
// A version that a move has copied without its chunks counts only if the head has replaced it.
func (u *unrecovered) isRecovered(x *index, name string) (found bool, err error) {
	f, err := x.file(name)
	if err != nil {
		return false, err
	}

	if missing := u.Vectors[name]; missing != nil && f.head.Vector.after(missing) {
		return true, nil
	}

	err = x.versions(name, func(v record, _ uint64) error {
		if found || v.Kind != kindFile || hexContentID(v) != u.Contents[name] {
			return nil
		}

		exists, err := x.hasChunks(v, nil)
		found = exists || f.head.Vector.includes(v.Vector)
		return err
	})
	return found, err
}

// arrivals returns the missing contents that have become current since the last check, under any name.
func (u *unrecovered) arrivals(x *index) (map[string]bool, error) {
	arrived := make(map[string]bool)
	for _, content := range u.Contents {
		arrived[content] = false
	}

	err := x.versionsAfter(u.checked, func(v record, _ uint64) error {
		content := hexContentID(v)
		if found, missing := arrived[content]; found || !missing || len(v.Chunks) == 0 {
			return nil
		}

		f, err := x.file(v.Path)
		if err != nil || !f.head.sameContent(v) {
			return err
		}

		arrived[content], err = x.hasChunks(v, nil)
		return err
	})
	return arrived, err
}

// update forgets the files that the log has again.
func (u *unrecovered) update(state string, x *index) error {
	cursor, err := x.cursor()
	if err != nil || cursor.Seq == u.checked {
		return err
	}

	arrived, err := u.arrivals(x)
	if err != nil {
		return err
	}

	before := len(u.Contents)
	for name, content := range u.Contents {
		found, err := u.isRecovered(x, name)
		if err != nil {
			return err
		}
		if found || arrived[content] {
			delete(u.Contents, name)
			delete(u.Vectors, name)
		}
	}

	u.checked = cursor.Seq
	if len(u.Contents) < before {
		u.save(state)
	}
	return nil
}

// warning describes the files that the log still lacks, or returns "" if there are none.
func (u *unrecovered) warning(state string, x *index) (string, error) {
	u.load(state)
	if len(u.Contents) == 0 {
		return "", nil
	}
	if err := u.update(state, x); err != nil || len(u.Contents) == 0 {
		return "", err
	}

	files := escape.Quote(slices.Min(slices.Collect(maps.Keys(u.Contents))))
	if more := len(u.Contents) - 1; more > 0 {
		files += fmt.Sprintf(" and %s, listed in %s", english.Plural(more, "more file", ""), filepath.Join(state, unrecoveredFile))
	}
	return "neither the restored relay nor this computer has the latest version of " + files +
		". An earlier version may be current or in the history, perhaps under its old name. Unless another computer has the latest version, " +
		"keep the relay's before-restore folder and any later backup, which may have the only copy. " +
		`Get the files from there with "Get files…" under Backups, or with "hearth restore SOURCE --to DIR"`, nil
}
