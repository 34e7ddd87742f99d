package sqlite

import (
	"cmp"
	"math"
	"slices"

	"hearth/relay/store"
)

// openEnd is the end of the current timeline during a repair, when the number of entries is not known yet.
const openEnd = math.MaxInt64

// readLineage loads the copied timelines. Damaged timelines count as lost: the lineage then comes
// from a backup, as after a restore.
func (j *repairJob) readLineage() error {
	if j.damaged["timeline"] {
		return nil
	}

	err := j.each("SELECT id, ifnull(entries, ?) FROM timeline ORDER BY seq", func(c *columns) error {
		j.lineage = append(j.lineage, store.Timeline{ID: c.text(), End: c.uint()})
		return nil
	}, int64(openEnd))
	j.damaged["timeline"] = len(j.lineage) == 0 // an earlier schema has none
	return err
}

// inLineage reports whether a backup was made on one of the database's timelines, before its end.
func (j *repairJob) inLineage(b RepairBackup) bool {
	if len(b.Lineage) == 0 {
		return false
	}

	made := b.Lineage[len(b.Lineage)-1]
	return slices.ContainsFunc(j.lineage, func(t store.Timeline) bool {
		return cmp.Or(t.ID, b.Relay) == made.ID && made.End <= t.End
	})
}

// reportRollback reports a loss if a backup of the current timeline has entries past the head of a
// complete stream. SQLite applies an outdated WAL to a newer file, and the chains of the earlier
// state are valid.
func (j *repairJob) reportRollback() {
	if j.damaged["timeline"] {
		return
	}

	ahead := func(b *backupStream) bool { return b.local != nil && b.local.complete && b.Head > b.local.Head }
	for _, p := range j.backups {
		current := len(p.Lineage) == len(j.lineage)
		if current && slices.ContainsFunc(p.streams, ahead) {
			j.reportLoss("The database has returned to an earlier state, and lacks entries that " + p.name + " holds. " +
				"Keys, webhooks and rules that you removed since then may be active again.")
			return
		}
	}
}

// compareWithBackups decides whether a restore would save more, and whether the backups must be
// kept from pruning, because they may hold something that the new database lacks.
func (j *repairJob) compareWithBackups() {
	j.report.NewLineage = len(j.lineage) == 0
	if !j.report.Loses() {
		return
	}
	if len(j.report.Unread) > 0 {
		j.report.NewLineage = true
	}

	most := j.report.Entries
	for _, p := range j.backups {
		var entries uint64
		for _, b := range p.streams {
			erased := b.local == nil && !j.damaged["stream"] && !j.lostCommits
			if erased {
				continue
			}

			entries += b.Head
			if b.local == nil || b.Head > b.local.Head {
				j.report.NewLineage = true
			}
		}

		if entries > most {
			most = entries
			j.report.BetterBackup = p.name
		}
	}
}

// writeLineage starts a new timeline, unless the database is the same as before the damage.
func (j *repairJob) writeLineage() error {
	if !j.report.Loses() && !j.damaged["timeline"] {
		return nil
	}

	if j.report.NewLineage {
		j.lineage = nil
	} else if !j.damaged["timeline"] {
		current := &j.lineage[len(j.lineage)-1]
		current.End = 0
		for _, s := range j.streams {
			current.End += s.before
		}
	}

	if err := j.exec("DELETE FROM timeline"); err != nil {
		return err
	}
	for _, t := range j.lineage {
		if err := j.exec("INSERT INTO timeline (id, entries) VALUES (?, ?)", t.ID, min(t.End, openEnd)); err != nil {
			return err
		}
	}
	return j.exec("INSERT INTO timeline (id) VALUES (lower(hex(randomblob(16))))")
}
