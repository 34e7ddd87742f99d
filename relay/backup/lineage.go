package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// lineageFile is the file record that holds a backup's lineage. Older versions skip it.
const lineageFile = "lineage.json"

// lineage returns the source's lineage. The time before it had one is named after the relay's
// ID, because a restore can change that ID.
func (m Maker) lineage(ctx context.Context) (store.Lineage, error) {
	lineage, err := m.Source.Lineage(ctx)
	for i, t := range lineage {
		lineage[i].ID = cmp.Or(t.ID, m.Relay)
	}
	return lineage, err
}

// classify marks the backups that the source does not continue. It reports whether the marker
// is this relay's, perhaps from before a restore gave it a new ID.
func (m Maker) classify(ctx context.Context, mark *marker) (related bool, err error) {
	lineage, err := m.lineage(ctx) // after the marker, so that no backup is newer
	if err != nil {
		return false, err
	}

	related = mark.Relay == m.Relay
	for i := range mark.Backups {
		e := &mark.Backups[i]
		e.Timeline = cmp.Or(e.Timeline, mark.Relay)
		e.Position = max(e.Position, e.Entries)
		if e.Encrypted && e.SHA256 == "" { // earlier versions record no identity either
			e.Identity = cmp.Or(e.Identity, mark.Relay)
		}

		at := slices.IndexFunc(lineage, func(t store.Timeline) bool { return t.ID == e.Timeline })
		switch {
		case at < 0:
			e.Other = true
			continue
		case at == len(lineage)-1:
			lacks, err := m.lacksEntry(ctx, e.Latest)
			if err != nil {
				return false, err
			}
			e.Ahead = e.Ahead || lacks || e.Position > lineage[at].End
		case e.Position == lineage[at].End: // it was restored
			e.Ahead = false
		}
		e.Other = e.Ahead || e.Position > lineage[at].End
		e.current = !e.Other && at == len(lineage)-1
		related = true
	}
	return related, nil
}

// lacksEntry reports whether the source is known to lack the entry that a cursor names. It finds
// the stream by its identity, because a bucket's marker must not show names.
func (m Maker) lacksEntry(ctx context.Context, text string) (bool, error) {
	cursor, err := protocol.ParseCursor(text)
	if err != nil {
		return false, nil // earlier versions record no cursor
	}

	for s, err := range allStreams(ctx, m.Source) {
		if err != nil {
			return true, err
		}
		if s.Identity != cursor.Stream || s.Head < cursor.Seq {
			continue
		}

		// A corrupt stream must not prevent a backup, which then omits it and replaces none.
		_, err := m.Source.Page(ctx, store.Read{Ref: s.Ref, After: &cursor, Entries: 1, Bytes: 1})
		if _, diverged := errors.AsType[*store.DivergedError](err); !diverged {
			return false, ctx.Err()
		}
	}
	return true, nil
}

func writeLineage(w *archive.Writer, lineage store.Lineage) error {
	data, err := json.Marshal(lineage)
	if err != nil {
		return err
	}
	return w.File(archive.File{Name: lineageFile, Data: data})
}

// Lineage returns the timelines that a database continues after it is restored from c. It has
// none if c omits streams, because earlier backups may hold them.
func (c Contents) Lineage() store.Lineage {
	lineage := store.Lineage{{ID: c.Relay}}
	for _, f := range c.Files {
		if f.Name == lineageFile && json.Unmarshal(f.Data, &lineage) != nil {
			return nil
		}
	}
	if len(lineage) == 0 || len(c.Lacking) > 0 {
		return nil
	}

	lineage[len(lineage)-1].End = c.Entries()
	return lineage
}
