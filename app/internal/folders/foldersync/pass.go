package foldersync

import (
	"context"
	"errors"
	"time"

	"hearth/relay/client"
)

const (
	// maxRounds ends a pass while files keep changing. A conflict takes about four rounds.
	maxRounds = 12

	// repairInterval is the time between two comparisons of the log with the relay's blobs.
	repairInterval = 24 * time.Hour
)

// pass is one sync of a folder. It repeats rounds until one finds nothing to do.
type pass struct {
	folder           *Folder
	log              *replica
	uploads          *uploader
	watch            func(dir string) // receives each scanned directory
	computerName     string
	attempts         map[string]int // the number of jobs for each path
	lostBlobsChecked bool
}

func newPass(f *Folder, watch func(dir string)) *pass {
	return &pass{
		folder:       f,
		log:          f.newReplica(),
		uploads:      &uploader{queue: f.queue, progress: &f.progress, device: f.marker.Device, crashPoint: f.crashPoint, limit: MaxFileSizeLimit},
		attempts:     make(map[string]int),
		watch:        watch,
		computerName: f.options.computer(),
	}
}

// run repeats rounds. In a running sync, it leaves the backlog and the transfers to the next pass.
func (p *pass) run(ctx context.Context) error {
	f := p.folder
	for rounds := 1; ; rounds++ {
		again, err := p.runRound(ctx)
		if err == nil && !again && !f.isBusy() { // so that no change waits for it
			again, err = p.confirmUploads(ctx)
		}
		if isDataLoss(err) && rounds < maxRounds { // a pass that ends with a reset has not synced
			err = p.resetStream(ctx)
			again = true
		}

		backlog := f.hasBacklog()
		switch {
		case err != nil:
			return err
		case backlog && f.queue.running && p.uploads.refused() == nil: // the next pass would repeat a refusal
			return nil
		case backlog:
			rounds = 0
		case again && rounds < maxRounds:
		case f.queue.running || !f.isBusy():
			return nil
		default:
			rounds = 0
			if err := f.awaitTransfer(ctx); err != nil {
				return err
			}
		}
	}
}

// runRound reports whether another round is needed.
func (p *pass) runRound(ctx context.Context) (again bool, err error) {
	f := p.folder
	if !f.isBusy() {
		f.progress.restart()
		f.oldRights = oldRights{}
	}

	if err := p.collect(); err != nil {
		return false, err
	}

	before, err := p.pull(ctx)
	if err != nil {
		return false, err
	}

	f.crashPoint()
	// The folder is open only during a round, so that it can be unmounted. For the same reason,
	// nothing holds a lock on the directory itself.
	t, err := openTree(f.options.Dir, f.db.sizeLimit(), f.db.chunking)
	if err != nil {
		return false, err
	}
	defer t.root.Close()
	t.state = f.stateDir
	if f.options.afterCheck != nil {
		t.afterCheck = f.options.afterCheck
	}

	received := f.status.Received
	r := p.newRound(t, before)
	defer p.uploads.packer.wait()
	if err := p.prepare(ctx, r.scanner); err != nil {
		return false, err
	}

	err = r.run(ctx)
	unused := p.removeEnded()
	if err != nil {
		r.batch.abort()
		return false, err
	}

	if err := f.transfers.start(ctx, p.log, t); err != nil {
		return false, err
	}

	freed := p.sweep(t)

	// A canceled upload leaves announcements to send, and an unused download its file. What the
	// round has replaced or deleted may have made room.
	madeRoom := f.status.Received > received && len(f.queue.waiting) > 0 && !f.isBusy()
	again = r.merger.pulled || p.uploads.pushed || len(f.queue.dirty) > 0
	return again || r.scheduler.canceledAnyJob || unused || madeRoom || freed, nil
}

// removeEnded drops the jobs that have ended. It reports whether the round has left the file of one unused.
func (p *pass) removeEnded() (unused bool) {
	f := p.folder
	for _, j := range f.transfers.remove((*job).hasEnded) {
		if t, waits := f.queue.waiting[j.file.Path]; waits && t.blocked == nil { // the round has failed early
			f.queue.pushBacklog(j.file.Path)
		}
		unused = unused || !j.isUpload() && f.temps.parts[j.staged.temp]
	}
	return unused
}

// collect takes the results of the transfers that have ended. Their announcements are in the next pull.
func (p *pass) collect() (failure error) {
	f := p.folder
	for _, t := range f.transfers.collect() {
		p.log.addDamage(t.log)
		for _, j := range t.jobs {
			f.temps.release(j.staged)
		}

		switch {
		case t.err == nil:
		case t.isUpload() && !endsPass(t.err) && !isAny(t.err, ErrState, context.Canceled, context.DeadlineExceeded):
			if p.uploads.refusal == nil { // a refused follower says nothing new about small files
				p.uploads.restrict(t.err)
			}
		default:
			failure = t.err
		}
	}
	return failure
}

// pull exchanges entries with the relay. It returns the position that the index had before.
func (p *pass) pull(ctx context.Context) (before uint64, err error) {
	f := p.folder
	p.log.evidence = newEvidence()
	if err := p.uploads.sendQueue(ctx, p.log.stream); err != nil {
		return 0, err
	}

	cursor, err := f.db.cursor()
	if err != nil {
		return 0, err
	}
	if err := p.log.connection.Measure(ctx, p.log.pull); err != nil {
		return 0, err
	}

	if err := p.repeatMoves(ctx); err != nil {
		return 0, err
	}
	if err := p.replay(ctx); err != nil {
		return 0, err
	}

	return cursor.Seq, f.db.setJoined()
}

// newRound connects the parts of a round.
func (p *pass) newRound(t *tree, pulledBefore uint64) *round {
	f, q := p.folder, p.folder.queue
	q.beginRound()
	p.uploads.begin(p.log)

	renames := newRenames(f.db, t, q, &f.oldRights)
	downloads := &downloader{
		log: p.log, tree: t, queue: q, temps: &f.temps, transfers: f.transfers, progress: &f.progress,
		crashPoint: f.crashPoint, lostBefore: p.log.losses(),
	}
	b := &batch{
		log: p.log, tree: t, queue: q, uploads: p.uploads, downloads: downloads,
		dates: newDirDates(), status: &f.status, windows: &f.windows,
		checkDirectory: f.checkDirectory, noteChange: f.noteBatch, crashPoint: f.crashPoint,
	}
	s := &scanner{
		log: p.log, tree: t, ignore: &f.ignore, disk: &f.disk, queue: q, temps: &f.temps,
		renames: renames, removals: &f.removals, watch: p.watch,
	}
	order := &scheduler{
		index: f.db, queue: q, transfers: f.transfers, uploads: p.uploads, renames: renames,
		temps: &f.temps, tree: t, ignore: &f.ignore, metered: f.isMetered(),
	}
	m := &merger{
		log: p.log, tree: t, ignore: &f.ignore, disk: &f.disk, queue: q, renames: renames,
		uploads: p.uploads, downloads: downloads, transfers: f.transfers, batch: b, deletions: &f.deletions, closings: f.closings,
		metered: order.metered, attempts: p.attempts,
		device: f.marker.Device, author: author{computer: p.computerName, run: f.runID}, foundAt: time.Now().Unix(),
		pulledBefore: pulledBefore, joinPosition: f.joinPosition(), lastReset: f.lastReset,
		uploadPurged: f.options.UploadPurged, currentContent: make(map[hash]bool),
	}
	former := formerRules{index: f.db, tree: t, ignore: &f.ignore, queue: q, state: f.stateDir, joining: f.joining}
	return &round{
		queue: q, scanner: s, scheduler: order, merger: m, renames: renames, removals: &f.removals,
		batch: b, former: former, progress: &f.progress, awaitedRenames: f.awaitedRenames, skipped: f.skipped,
		loadRules: func(ctx context.Context) (bool, error) { return f.loadRules(ctx, t) },
		endJoin:   func(ctx context.Context) error { return f.endJoin(ctx, m) },
	}
}

// prepare checks the folder, and adds the work that no scan would find.
func (p *pass) prepare(ctx context.Context, s *scanner) error {
	f := p.folder
	if err := f.checkDirectory(); err != nil {
		return err
	}
	if err := p.repair(ctx); err != nil {
		return err
	}

	f.disk.probe(s.tree)
	if err := s.identifyUnseen(ctx, f.marker.Device); err != nil {
		return err
	}
	return s.rehash(f.stateDir)
}

// confirmUploads reports whether another round must repair what the relay may have lost of the uploads.
func (p *pass) confirmUploads(ctx context.Context) (again bool, err error) {
	confirmed, err := p.log.confirmUploads(ctx)
	if err != nil || confirmed {
		return false, err
	}

	p.lostBlobsChecked = false
	p.folder.repaired = time.Time{}
	return true, nil
}

// repair finds what the relay has lost. It sends lost purges again, and adds the files with
// lost content to the round's work.
func (p *pass) repair(ctx context.Context) error {
	if p.log.index.format() == format1 || p.lostBlobsChecked || time.Since(p.folder.repaired) < repairInterval {
		return nil
	}
	p.lostBlobsChecked = true

	// Any other refusal, such as for a read-only access key, is reported by the first upload.
	if err := p.log.stream.EnableBlobs(ctx); errors.Is(err, client.ErrUnavailable) {
		return err
	}

	purges, err := p.log.index.purges("NOT logged")
	if err != nil {
		return err
	}
	if p.uploads.paused == nil {
		p.uploads.entries.addPurges(purges)
	}

	if _, err := p.log.listBlobs(ctx); err != nil || len(p.log.damaged) == 0 {
		return err
	}

	if err := p.log.pull(ctx); err != nil { // a clean-up may have retired them
		return err
	}

	missing := make(map[hash]bool)
	for id := range p.log.damaged {
		a, _, err := p.log.index.blob(id)
		if err != nil {
			return err
		}
		for _, piece := range a.Pieces {
			if missing[piece.Hash], err = p.uploads.lacks(chunk{Hash: piece.Hash}); err != nil {
				return err
			}
		}
	}

	paths, err := p.log.index.filesNeeding(missing)
	if err != nil {
		return err
	}

	for _, name := range paths {
		f, err := p.log.index.file(name)
		if err != nil {
			return err
		}
		p.folder.queue.addWork(name, task{size: f.base.size()})
	}
	return nil
}

// resetStream starts over after the relay was restored or wiped. The index is reset last,
// so that its cursor detects the loss again after a crash.
func (p *pass) resetStream(ctx context.Context) error {
	f := p.folder
	if err := f.db.setRestored(true); err != nil {
		return err
	}
	if err := f.noteReset(); err != nil {
		return err
	}

	// The new connection recreates a missing stream in its current format.
	f.startKeys, _ = savedKeys(f.stateDir, f.options.Stream, f.client) // repeatMoves reports a failure
	if err := f.disconnect(); err != nil {
		return err
	}
	if err := f.connect(ctx); err != nil {
		return err
	}
	p.log = f.newReplica()

	err := p.log.stream.ResetAndDiscard(ctx) // the queue may name lost blobs, and the rescan finds its changes again
	if errors.Is(err, client.ErrForbidden) { // an erased stream is not recovered
		return err
	}
	f.status.Recovered = time.Now()
	f.progress.report(Syncing)
	if err != nil {
		return err
	}

	f.crashPoint()
	p.lostBlobsChecked = false
	f.repaired = time.Time{}
	f.queue.rescanAll()
	f.queue.clearPostponed()
	return f.forgetStream()
}

// finish publishes the result of the rounds.
func (p *pass) finish() error {
	f := p.folder
	if err := f.findMassChanges(); err != nil {
		return err
	}

	conflicts, err := f.db.conflicts()
	if err != nil {
		return err
	}
	f.status.Conflicts = conflicts
	f.status.Position = f.mass.end
	f.status.Downloaded = true

	refusal := p.uploads.refused()
	if p.lostBlobsChecked && (refusal == nil || len(p.log.damaged) == 0) {
		f.repaired = time.Now()
	}
	if refusal != nil {
		return f.explainRefusal(refusal)
	}

	for name, err := range p.log.invalid {
		f.queue.report(name, err)
	}
	if err := f.reportReturned(); err != nil {
		return err
	}
	return f.reportResult()
}
