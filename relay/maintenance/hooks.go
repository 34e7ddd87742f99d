package maintenance

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/automation/hooks"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// hooksFile is the file record that holds a backup's hooks. Older versions skip it.
const hooksFile = "hooks.json"

var errInvalidHooks = &archive.CorruptError{Reason: "its list of hooks is invalid"}

// HookReader returns all hooks, including the deleted ones.
type HookReader func(context.Context) ([]store.Hook, error)

// BackUpHooks returns the hooks of a store as a file record.
func BackUpHooks(ctx context.Context, read HookReader) (archive.File, error) {
	list, err := read(ctx)
	if err != nil {
		return archive.File{}, err
	}
	data, err := json.Marshal(append([]store.Hook{}, list...))
	return archive.File{Name: hooksFile, Data: data}, err
}

// HookDiff describes the effect of a restore on hooks.
type HookDiff struct {
	Activated []admin.Hook // exist only after the restore
	Lost      []admin.Hook // exist only before the restore

	toStore []store.Hook // in order
}

// diffHooks combines the hooks in a backup's files with the current deletions.
func diffHooks(files []archive.File, current []store.Hook) (d HookDiff, err error) {
	var saved, added, lost []store.Hook
	for _, f := range files {
		if f.Name == hooksFile && json.Unmarshal(f.Data, &saved) != nil {
			return HookDiff{}, errInvalidHooks
		}
	}

	restored := make(map[string]bool)
	known := make(map[string]bool)
	for _, h := range current {
		known[string(h.Digest)] = true
	}

	for _, h := range saved {
		if len(h.Digest) != sha256.Size {
			return HookDiff{}, errInvalidHooks
		}
		restored[string(h.Digest)] = !h.Deleted()
		if !known[string(h.Digest)] {
			added = append(added, h)
		}
	}

	d.toStore = slices.Clone(saved)
	for _, h := range current {
		if h.Deleted() {
			d.toStore = append(d.toStore, h) // overwrites the saved hook
		} else if !restored[string(h.Digest)] {
			lost = append(lost, h)
		}
	}

	if d.Activated, err = hooks.Describe(added); err != nil {
		return HookDiff{}, errInvalidHooks
	}

	d.Lost, _ = hooks.Describe(lost) // corrupt current data must not prevent a restore
	return d, nil
}
