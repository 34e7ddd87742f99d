package sqlite

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"hearth/relay/store"
)

// openEnd is the end of the current timeline during a repair, when the number of entries is not known yet.
const openEnd = math.MaxInt64

// keptSuffix ends the ID of a timeline whose backups must stay. Pruning no longer finds their ID in
// the lineage, in any version of Hearth, whereas a later repair does.
const keptSuffix = "-kept"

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

// ancestry says where in the database's lineage a backup was made.
type ancestry struct {
	inLineage         bool // on one of its timelines, before that ended
	onCurrentTimeline bool
	kept              bool // on a timeline that has keptSuffix
}

func (j *repairJob) ancestryOf(b RepairBackup) ancestry {
	if len(b.Lineage) == 0 {
		return ancestry{}
	}

	made := b.Lineage[len(b.Lineage)-1]
	for i, t := range j.lineage {
		id, kept := strings.CutSuffix(t.ID, keptSuffix)
		if cmp.Or(id, b.Relay) == made.ID && made.End <= t.End {
			current := i == len(j.lineage)-1 && !j.damaged["timeline"] && !b.Guest
			return ancestry{inLineage: true, onCurrentTimeline: current, kept: kept}
		}
	}
	return ancestry{}
}

// compareWithBackups decides whether a restore would save more, and whether the backups must be
// kept from pruning, because they may hold something that the new database lacks.
func (j *repairJob) compareWithBackups() error {
	r := &j.report
	r.NewLineage = len(j.lineage) == 0
	if !r.Loses() && !j.newInventory {
		return nil
	}

	compared := len(r.Unread) == 0 && slices.ContainsFunc(j.backups, (*backupPass).continued)
	hasLostRows := len(j.backups) > 0 && len(r.RevokedKeys)+len(r.RevokedHooks)+len(j.lostRules) > 0
	r.NewLineage = r.NewLineage || !compared || hasLostRows

	// While a blob is missing, pruning spares only the last backup before that loss.
	for _, taken := range r.Blobs {
		r.NewLineage = r.NewLineage || taken.Backup != j.backups[0].name
	}

	most := r.Entries
	for _, p := range j.backups {
		entries, holdsMore, err := p.weigh()
		if err != nil {
			return err
		}

		r.NewLineage = r.NewLineage || holdsMore && !p.kept
		if entries > most && r.Loses() {
			most = entries
			r.BetterBackup = p.name
		}
	}
	return nil
}

// weigh counts the entries of a backup without the erased streams, and reports whether the new
// database lacks any of them.
func (p *backupPass) weigh() (entries uint64, holdsMore bool, err error) {
	holdsMore = slices.ContainsFunc(p.streams, func(b *backupStream) bool { return b.diverged })
	for _, b := range p.streams {
		erased, err := p.job.isErased(b.Ref)
		if err != nil {
			return 0, false, err
		}

		// The owner may have released the name of an erased stream.
		mayBeLost := p.onCurrentTimeline || p.job.damaged["stream"] && !erased
		if b.local == nil && !mayBeLost {
			continue
		}

		entries += b.Head
		holdsMore = holdsMore || b.local == nil || b.Head > b.local.Head
	}
	return entries, holdsMore, nil
}

// writeLineage starts a new timeline, unless the database is the same as before the damage.
func (j *repairJob) writeLineage() error {
	if err := j.compareWithBackups(); err != nil {
		return err
	}

	switch {
	case j.report.NewLineage:
		for i, t := range j.lineage {
			j.lineage[i].ID = strings.TrimSuffix(t.ID, keptSuffix) + keptSuffix
		}
	case j.damaged["timeline"]: // the lineage of a backup has ended already
	case j.report.Loses():
		current := &j.lineage[len(j.lineage)-1]
		current.End = 0
		for _, s := range j.streams {
			current.End += s.before
		}
	default:
		return nil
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
