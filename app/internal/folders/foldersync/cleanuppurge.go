package foldersync

import (
	"context"
	"errors"
	"fmt"
	"path"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/client"
)

var errPurgeIncomplete = cause.New(`some purged content is still on the relay, because it shares a blob with content that could not be copied`,
	`run "hearth verify --repair", sync, and clean up again, if necessary with --give-up`)

var errPurgeProtected = errors.New("the purged content stays on the relay until you delete the before-restore folders in its data folder; then clean up again")

// purgedContents returns the contents of all versions of the named, deleted paths. It leaves out
// those in the history of a file that still exists, and lists such files in d.Shared.
func (c *Cleanup) purgedContents(names []string, d *decision) (map[hash]bool, error) {
	if len(names) == 0 {
		return nil, nil
	}

	t, err := c.log.index.timeline()
	if err != nil {
		return nil, err
	}

	named := make(map[string]bool)
	for _, name := range names {
		switch head := t.heads[name]; {
		case head == nil:
			return nil, fmt.Errorf("cannot purge %q: the history has no such path; a file that never arrived counts as an unfinished upload", name)
		case head.Kind != kindNone:
			return nil, fmt.Errorf("cannot purge %s: it is still a current file on the relay; delete it, and sync the deletion before any ignore rule for it", escape.Quote(name))
		}
		named[name] = true
	}

	selected := make(map[string]bool)
	contents := make(map[hash]bool)
	for name, head := range t.heads {
		if head.Kind != kindNone || !withinAny(name, named) {
			continue
		}

		selected[name] = true
		d.purgedAt = max(d.purgedAt, head.Synced)
		for _, s := range t.paths[name] {
			if len(s.Chunks) > 0 {
				contents[s.contentID()] = true
			}
		}
	}

	var shared []record
	for name, head := range t.heads {
		if head.Kind != kindFile {
			continue
		}
		for _, s := range t.history(name) {
			if !selected[s.Path] && contents[s.contentID()] {
				shared = append(shared, record{Path: name, Chunks: s.Chunks})
			}
		}
	}

	for _, v := range shared {
		delete(contents, v.contentID())
	}
	d.Shared = pathsOf(shared)
	return contents, nil
}

// withinAny reports whether name or one of its parents is in dirs.
func withinAny(name string, dirs map[string]bool) bool {
	for name != "." && !dirs[name] {
		name = path.Dir(name)
	}
	return name != "."
}

// logPurges records the plan's purges as confirmed on this computer, and sends them. It leaves
// out content that has returned to the folder since the plan.
func (c *Cleanup) logPurges(ctx context.Context, d *decision) error {
	if len(d.purges) == 0 {
		return nil
	}

	returned := make(map[hash]bool)
	err := c.log.index.versionsAfter(d.cursor.Seq, func(v record, _ uint64) error {
		returned[v.contentID()] = true
		return nil
	})
	if err != nil {
		return err
	}

	var purges []purge
	for _, v := range d.purges {
		if p := v.purge(); !returned[p.Content] {
			purges = append(purges, p)
		}
	}

	if err := withIndex(c.options, func(x *index) error { return x.confirmPurges(purges) }); err != nil {
		return err
	}
	if err := c.log.index.confirmPurges(purges); err != nil {
		return err
	}

	w := newEntryWriter(format2)
	w.addPurges(purges)
	return c.log.send(ctx, w)
}

// checkPurged fails if a blob with purged content had to stay.
func (c *Cleanup) checkPurged(ctx context.Context, d *decision, removed map[client.BlobID]bool) error {
	for _, id := range d.purging {
		a, _, err := c.log.index.blob(id)
		if err != nil {
			return err
		}
		if !d.purgesAny(a) {
			continue
		}

		if d.protectedBlobs[id] && len(d.policy.Purge) > 0 {
			return errPurgeProtected
		}
		if removed[id] || d.protectedBlobs[id] { // the plan has said that a repeated purge must wait
			continue
		}

		switch err := c.log.stream.ReadBlob(ctx, id, make([]byte, 1), 0); {
		case errors.Is(err, client.ErrBlobNotFound): // a missing blob holds nothing
		case err == nil || errors.Is(err, client.ErrCorrupt):
			return errPurgeIncomplete
		default:
			return err
		}
	}
	return nil
}
