package sqlite

import (
	"errors"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// errFilled ends the reading of a backup when nothing is missing any more.
var errFilled = errors.New("all gaps are filled")

// backupReader passes the records of a backup to visit, and verifies it.
type backupReader = func(visit func(archive.Record) error) (RepairBackup, error)

// backupClass says how the database relates to a verified backup, and so how far the repair trusts
// the backup. Each class allows what the classes before it allow:
//
//   - A foreign backup only fills the gaps that a link proves.
//   - A related backup is in the database's lineage, or shares a stream while a lineage is unknown.
//     The repair compares keys, hooks and definitions with it, and checks whether a restore saves more.
//   - A partly continued backup was kept by an earlier repair, and differs in the streams which that
//     repair has cut. Its other streams supply blob lists, and entries that no link proves.
//   - A continued backup is in the lineage, and no stream has diverged. A repair that loses data
//     and finds no such backup keeps all backups from pruning.
//   - An authoritative backup is also from the current timeline, in which no stream shrinks and no
//     key, hook or rule goes. If the database lacks any of these, it has lost them.
type backupClass int

const (
	backupForeign backupClass = iota
	backupRelated
	backupPartlyContinued
	backupContinued
	backupAuthoritative
)

// backupPass is one reading of a backup.
type backupPass struct {
	RepairBackup
	job  *repairJob
	name string

	byName      map[store.Ref]*salvagedStream
	byFirstLink map[protocol.Link]*salvagedStream // the streams without a name

	streams     []*backupStream // in the order of the backup
	definitions []definition
	filled      []admin.FilledGap

	// These are known once the backup is verified.
	ancestry
	class backupClass
}

// backupStream is a stream of a backup.
type backupStream struct {
	store.Stream
	pass  *backupPass
	local *salvagedStream // nil if the database has no such stream

	pending      uint64 // last position in the patch table; 0 if there is none
	contradicted bool   // the database stores another link for a pending entry
	diverged     bool   // it has an entry where the database had another entry, or none
	ahead        bool   // it goes on where the database's stream ends

	blobs       []blobstore.Blob
	automations []store.AutomationRecord // only if the database lacks the end of the stream
}

// readBackups reads the backups until no stream has a gap, and until it has compared the database
// with a whole backup that it continues. A restore of that backup must not give more than the repair.
func (j *repairJob) readBackups() error {
	for name, read := range j.Backups {
		if err := j.readBackup(name, read); err != nil {
			return err
		}
		if !j.needsBackup() {
			break
		}
	}

	slices.SortStableFunc(j.backups, func(a, b *backupPass) int { return b.Made.Compare(a.Made) })
	return nil
}

// needsBackup reports whether another backup could improve the repair or its report.
func (j *repairJob) needsBackup() bool {
	for _, s := range j.streams {
		if !s.complete || s.otherRef.Name != "" {
			return true
		}
	}
	return !slices.ContainsFunc(j.backups, func(p *backupPass) bool {
		conclusive := len(p.Lacking) == 0 && !p.Undated && !p.Guest
		return p.continued() && conclusive
	})
}

func (j *repairJob) readBackup(name string, read backupReader) error {
	p, err := j.pass(name, read)
	if p == nil || err != nil {
		return err
	}
	j.report.Searched++

	if p.class >= backupRelated {
		j.backups = append(j.backups, p)
	}

	// The end of a backup shows whether the database continues it. Its later entries need a second reading.
	reopened := false
	if p.class == backupAuthoritative {
		reopened, err = p.reopenStreams()
	}
	if reopened && err == nil {
		_, err = j.pass(name, read)
	}

	p.keepNewest()
	return err
}

// pass reads a backup and fills the gaps from it. It returns nil unless it has verified the whole backup.
func (j *repairJob) pass(name string, read backupReader) (verified *backupPass, err error) {
	p := j.newBackupPass(name)
	var visitErr, readErr error
	p.RepairBackup, readErr = read(func(record archive.Record) error {
		visitErr = p.visit(record)
		return visitErr
	})

	switch {
	case errors.Is(visitErr, errFilled):
	case visitErr != nil:
		return nil, visitErr
	case readErr != nil:
		j.report.Unread = append(j.report.Unread, admin.UnreadBackup{Name: name, Reason: cause.Text(readErr), Err: readErr})
	default:
		verified = p
		if err := p.classify(); err != nil {
			return nil, err
		}
		if err := p.applyPending(); err != nil {
			return nil, err
		}
	}

	for _, gap := range p.filled {
		gap.Backup = name
		gap.Made = p.Made
		j.report.Filled = append(j.report.Filled, gap)
	}
	return verified, j.exec("DELETE FROM patch")
}

func (j *repairJob) newBackupPass(name string) *backupPass {
	p := &backupPass{job: j, name: name, byName: make(map[store.Ref]*salvagedStream), byFirstLink: make(map[protocol.Link]*salvagedStream)}
	for _, s := range j.streams {
		p.byName[s.otherRef] = s
	}
	for _, s := range j.streams {
		p.byName[s.Ref] = s
		if s.Name == "" {
			p.byFirstLink[s.firstLink] = s
		}
	}
	return p
}

func (p *backupPass) visit(record archive.Record) error {
	if d, ok := definitionIn(record); ok {
		p.definitions = append(p.definitions, d)
		return nil
	}
	if record.Stream != nil {
		p.streams = append(p.streams, &backupStream{Stream: *record.Stream, pass: p})
	}
	if len(p.streams) == 0 {
		return nil
	}

	b := p.streams[len(p.streams)-1]
	switch {
	case record.Blob != nil:
		b.blobs = append(b.blobs, blobstore.Blob{ID: record.Blob.ID, Size: record.Blob.Size, Stored: record.Blob.Stored})
	case record.Automation != nil && (b.local == nil || b.ahead):
		b.automations = append(b.automations, *record.Automation)
	case record.Segment != nil:
		return p.visitSegment(b, *record.Segment)
	}
	return nil
}

func (p *backupPass) visitSegment(b *backupStream, seg store.Segment) error {
	if seg.First == 1 {
		if err := p.match(b, seg); err != nil {
			return err
		}
	}
	if b.local == nil {
		return nil
	}

	if !b.local.complete {
		if err := p.offer(b, seg); err != nil {
			return err
		}
	}
	if b.local.complete {
		b.compareEnd(seg)
	}
	return nil
}

// classify decides how the database relates to a verified backup. A database whose lineage is lost
// takes the lineage of a backup whose streams it continues.
func (p *backupPass) classify() error {
	j := p.job
	p.ancestry = j.ancestryOf(p.RepairBackup)

	matched, missing := 0, 0
	diverged := false
	for _, b := range p.streams {
		if err := p.classifyStream(b); err != nil {
			return err
		}
		diverged = diverged || b.diverged
		if b.local != nil {
			matched++
			continue
		}

		erased, err := j.isErased(b.Ref)
		if err != nil {
			return err
		}
		if !erased {
			missing++
		}
	}

	holdsAll := matched > 0 && missing == 0 && !diverged && len(p.Lacking) == 0
	if len(j.lineage) == 0 && holdsAll {
		j.lineage = p.Lineage
		p.ancestry = j.ancestryOf(p.RepairBackup)
	}

	unknownLineage := len(j.lineage) == 0 || len(p.Lineage) == 0
	switch {
	case p.onCurrentTimeline && !diverged:
		p.class = backupAuthoritative
	case p.inLineage && !diverged:
		p.class = backupContinued
	case p.kept:
		p.class = backupPartlyContinued
	case p.inLineage, unknownLineage && matched > 0:
		p.class = backupRelated
	}
	return nil
}

func (p *backupPass) classifyStream(b *backupStream) error {
	if b.local == nil {
		namesake := p.byName[b.Ref]
		b.diverged = p.onCurrentTimeline && namesake != nil && namesake.verified.Seq() > 0
		return nil
	}

	// A restore may have discarded the later entries of an earlier timeline.
	b.ahead = b.ahead && p.onCurrentTimeline
	if b.ahead {
		return nil
	}

	differs, err := p.job.storesOtherLink(b.local, b.Head, b.Link)
	b.diverged = b.diverged || differs || b.contradicted
	return err
}

// continued reports whether the database continues the whole backup.
func (p *backupPass) continued() bool { return p.class >= backupContinued }

// continuedBy reports whether the database continues a stream of the backup.
func (p *backupPass) continuedBy(b *backupStream) bool {
	return b.local != nil && !b.diverged && p.class >= backupPartlyContinued
}

// keepNewest links each stream to the newest backup that it continues, and frees the other lists.
func (p *backupPass) keepNewest() {
	for _, b := range p.streams {
		unused := b
		if p.continuedBy(b) && (b.local.backedUp == nil || p.Made.After(b.local.backedUp.pass.Made)) {
			unused = b.local.backedUp
			b.local.backedUp = b
		}

		if unused != nil {
			unused.blobs = nil
			unused.automations = nil
		}
	}
}

// isErased reports whether the owner has erased a stream, and its name is still blocked.
func (j *repairJob) isErased(ref store.Ref) (bool, error) {
	return j.exists("SELECT 1 FROM erased_stream WHERE space = ? AND name = ?", ref.Space, ref.Name)
}
