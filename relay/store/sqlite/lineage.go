package sqlite

import (
	"context"
	"math"
	"slices"

	"hearth/relay/store"
)

// maxTimelines limits a lineage, which every backup holds. A backup of a timeline that has
// dropped out is no longer pruned.
const maxTimelines = 1000

// forkAfterErasure ends the timeline of the attached database and starts the next.
const forkAfterErasure = `
	DELETE FROM main.timeline;
	INSERT INTO main.timeline SELECT seq, id, ifnull(entries, (SELECT ifnull(sum(head), 0) FROM old.stream)) FROM old.timeline;
	INSERT INTO main.timeline (id) VALUES (lower(hex(randomblob(16))));`

// Lineage returns the database's lineage. It is never empty.
func (r *Reader) Lineage(ctx context.Context) (lineage store.Lineage, err error) {
	err = r.readSince(ctx, lineageVersion, func(conn *connection) error {
		stmt := conn.Prep(`SELECT id, ifnull(entries, (SELECT ifnull(sum(head), 0) FROM stream)) FROM timeline ORDER BY seq DESC LIMIT ?`)
		return bind(stmt).int(maxTimelines).each(func(c *columns) bool {
			lineage = append(lineage, store.Timeline{ID: c.text(), End: c.uint()})
			return true
		})
	})
	if err != nil {
		return nil, wrapError("reading the lineage", err)
	}

	if len(lineage) == 0 {
		return store.Lineage{{End: math.MaxInt64}}, nil
	}
	slices.Reverse(lineage)
	return lineage, nil
}

// Lineage makes the new database continue the lineage of a backup, on a timeline of its own.
func (l *Loader) Lineage(lineage store.Lineage) (err error) {
	defer recoverPrepareError(&err)
	if err := l.begin(); err != nil {
		return err
	}

	for i, t := range lineage {
		seq := int64(i - len(lineage)) // before the row that the database was created with
		err := bind(l.queries.Prep(`INSERT INTO timeline VALUES (?, ?, ?)`)).int(seq).text(t.ID).int(int64(min(t.End, math.MaxInt64))).exec()
		if err != nil {
			return wrapError("loading the lineage", err)
		}
	}
	return nil
}
