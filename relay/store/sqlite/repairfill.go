package sqlite

import (
	"errors"
	"slices"

	"hearth/internal/admin"
	"hearth/relay/archive"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// createPatchTable creates the table in which a backup's segments wait until they are proved. A
// gap may be larger than the memory.
const createPatchTable = "CREATE TABLE patch (id INTEGER PRIMARY KEY, count, bytes, written_at, writer, body)"

// errFilled ends the reading of a backup when nothing is missing any more.
var errFilled = errors.New("all gaps are filled")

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
	diverged    bool // it has an entry where the database had another entry, or none
}

// backupStream is a stream of a backup.
type backupStream struct {
	store.Stream
	local *salvagedStream // nil if the database has no such stream

	pending      uint64 // last position in the patch table; 0 if there is none
	contradicted bool   // the database stores another link for a pending entry
}

// needsBackup reports whether another backup could improve the repair or its report.
func (j *repairJob) needsBackup() bool {
	for _, s := range j.streams {
		if !s.complete || s.otherRef.Name != "" {
			return true
		}
	}

	inBackups := []string{"access_key", "hook", "version", "schedule", "event_type"}
	lostRows := slices.ContainsFunc(inBackups, func(table string) bool { return j.damaged[table] })
	mayLackData := lostRows || j.lostCommits || j.hasWAL
	return len(j.lineage) == 0 || len(j.backups) == 0 && mayLackData
}

func (j *repairJob) fillFromBackups() error {
	if !j.needsBackup() {
		return nil
	}

	for name, read := range j.Backups {
		p := j.newBackupPass(name)
		var visitErr, readErr error
		p.RepairBackup, readErr = read(func(record archive.Record) error {
			visitErr = p.visit(record)
			return visitErr
		})

		switch {
		case errors.Is(visitErr, errFilled):
		case visitErr != nil:
			return visitErr
		case readErr != nil:
			j.report.Unread = append(j.report.Unread, admin.UnreadBackup{Name: name, Reason: readErr.Error(), Err: readErr})
		default:
			if err := p.finish(); err != nil {
				return err
			}
		}

		for _, gap := range p.filled {
			gap.Backup = name
			gap.Made = p.Made
			j.report.Filled = append(j.report.Filled, gap)
		}
		if err := j.exec("DELETE FROM patch"); err != nil {
			return err
		}
		if !j.needsBackup() {
			break
		}
	}
	return nil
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
	switch {
	case record.Stream != nil:
		p.streams = append(p.streams, &backupStream{Stream: *record.Stream})
	case record.Run != nil:
		b := p.streams[len(p.streams)-1]
		if record.Run.First == 1 {
			if err := p.match(b, *record.Run); err != nil {
				return err
			}
		}
		if b.local != nil && !b.local.complete {
			return p.offer(b, *record.Run)
		}
	case len(p.job.backups) == 0:
		p.definitions = appendDefinition(p.definitions, record)
	}
	return nil
}

// match finds the stream of the database that has b's identity. The link of entry 1 proves an
// identity that is lost or altered, and the stream then takes its description from the backup.
func (p *backupPass) match(b *backupStream, first store.Segment) error {
	_, e := trimSegment(first, 1, 1)
	s := p.byName[b.Ref]
	if s == nil {
		s = p.byFirstLink[e.Link]
		delete(p.byFirstLink, e.Link)
	}
	if s == nil || s.Identity != b.Identity && s.firstLink != e.Link {
		return nil
	}

	b.local = s
	s.otherRef = store.Ref{}
	if s.Ref == b.Ref && s.Kind == b.Kind && s.Identity == b.Identity {
		return nil
	}
	if s.Kind != b.Kind && s.firstLink != e.Link {
		b.local = nil
		return nil
	}

	return p.job.describe(s, b.Stream)
}

// offer adds the part of a segment that lies in a gap to the pending entries. They fill the gap as
// soon as they join the entry behind it, or the stored head.
func (p *backupPass) offer(b *backupStream, seg store.Segment) error {
	s := b.local
	if seg.Last() <= s.verified.Seq() {
		return nil
	}

	head := uint64(maxPosition)
	if s.hasRow {
		head = s.Head
	}
	seg, last := trimSegment(seg, s.verified.Seq()+1, head)
	if seg.Count == 0 || b.pending == 0 && !follows(s.verified.Seq(), s.verified.Link(), seg.Wire) {
		p.diverged = true
		return nil
	}

	err := bind(p.job.conn.Prep("INSERT INTO patch VALUES (?, ?, ?, ?, nullif(?, ''), ?)")).int(segmentID(s.key, seg.First)).
		int(int64(seg.Count)).int(int64(seg.Bytes)).int(seg.WrittenAt.UnixMilli()).text(seg.Writer).blob(seg.Wire).exec()
	if err != nil {
		return err
	}
	b.pending = last.Seq

	var next []byte
	_, err = bind(p.job.conn.Prep("SELECT body FROM run WHERE id = ?")).int(segmentID(s.key, last.Seq+1)).one(func(c *columns) { next = c.blob() })
	if err != nil {
		return err
	}
	if last.Link != s.Link && !follows(last.Seq, last.Link, next) {
		differs, err := p.job.storesOtherLink(s, last.Seq, last.Link)
		b.contradicted = b.contradicted || differs
		return err
	}

	if err := p.apply(b); err != nil {
		return err
	}
	if s.complete && !p.job.needsBackup() {
		return errFilled
	}
	return nil
}

// storesOtherLink reports whether the database shows that a stream had no entry with this position and link.
func (j *repairJob) storesOtherLink(s *salvagedStream, seq uint64, link protocol.Link) (bool, error) {
	switch {
	case s.complete && seq > s.whole.Seq():
		return true, nil
	case !s.complete && s.hasRow && seq >= s.Head:
		return link != s.Link, nil
	}

	row, found, err := readSegmentAt(j.stmts.segmentAt, s.key, seq)
	if err != nil || !found || row.last() < seq {
		return false, err
	}

	_, e := trimSegment(store.Segment{First: row.first, Wire: row.body}, seq, seq)
	return e.Seq == seq && e.Link != link, nil
}

// apply moves a stream's pending entries into its gap.
func (p *backupPass) apply(b *backupStream) error {
	s := b.local
	gap := admin.FilledGap{Space: s.Space, Stream: s.Name, First: s.verified.Seq() + 1, Last: b.pending}
	for _, statement := range []string{"DELETE FROM run", "INSERT INTO run SELECT * FROM patch", "DELETE FROM patch"} {
		if err := p.job.exec(statement+" WHERE id BETWEEN ? AND ?", segmentID(s.key, gap.First), segmentID(s.key, gap.Last)); err != nil {
			return err
		}
	}

	p.filled = append(p.filled, gap)
	b.pending = 0
	b.contradicted = false
	return p.job.verifyOnward(s)
}

// finish uses a backup that has been verified to its end. No link proves the entries of a backup
// that ends within a gap, so they count only if the database continues that backup.
func (p *backupPass) finish() error {
	matched := 0
	for _, b := range p.streams {
		if b.local == nil {
			continue
		}
		matched++

		differs, err := p.job.storesOtherLink(b.local, b.Head, b.Link)
		if err != nil {
			return err
		}
		p.diverged = p.diverged || differs || b.contradicted
	}

	j := p.job
	holdsAll := matched > 0 && matched == len(p.streams) && !p.diverged
	if len(j.lineage) == 0 && holdsAll {
		j.lineage = p.Lineage
	}

	inLineage := j.inLineage(p.RepairBackup)
	unknown := len(j.lineage) == 0 || len(p.Lineage) == 0
	if inLineage || unknown && matched > 0 {
		j.backups = append(j.backups, p)
	}
	if !inLineage || p.diverged {
		return nil
	}

	for _, b := range p.streams {
		if b.pending == 0 {
			continue
		}
		if err := p.apply(b); err != nil {
			return err
		}
	}
	return nil
}
