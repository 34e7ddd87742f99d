package foldersync

import (
	"context"
	"errors"
	"slices"

	"hearth/relay/client"
)

// downloader writes the files that a round receives, and puts them in place.
type downloader struct {
	log        *replica
	tree       *tree
	queue      *queue
	temps      *temps
	transfers  *transferPool
	progress   *progress
	crashPoint func()
	lostBefore int // see [replica.losses]; at the pull

	staged []*stagedFile
	filled []*stagedFile // by transfers
	bytes  int64         // of the staged files that need content
	total  int64         // the same for the whole round

	// If keepsComplete is set, an outage fails only the files that lack content, and the round
	// commits the others before it returns the outage.
	keepsComplete bool
	outage        error

	room  *int64              // see roomAt; nil until it is needed
	parts map[string][]string // partial downloads that no job writes, by their [partKey]
}

// add stages head to replace l.
func (d *downloader) add(head record, l local) {
	d.staged = append(d.staged, d.stage(head, l, resumable(head)))
	d.bytes += head.size()
	d.total += head.size()
}

// addJob is like add, but leaves the content to a transfer.
func (d *downloader) addJob(head record, l local, found int64) {
	j := &job{file: l, contentSize: head.size(), foundAt: found, former: d.tree.former[l.Path], present: head.size() - d.need(head)}
	j.staged = d.stage(head, l, true)
	d.transfers.add(j)
}

// addResult adds the file that a transfer has written for head and l, and reports whether there is one.
func (d *downloader) addResult(head record, l local) bool {
	j := d.transfers.result(l)
	if j == nil || j.isUpload() || !j.succeeded() || j.staged.version.id() != head.id() {
		return false
	}
	d.filled = append(d.filled, j.staged)
	return true
}

func (d *downloader) stage(head record, l local, resumable bool) *stagedFile {
	if !mayUseReserve(l, head) {
		d.room = new(d.freeSpace() - d.need(head))
	}

	if !resumable {
		return stage(head, l)
	}
	return d.temps.stage(d.tree, head, l, d.idleParts(head))
}

// freeSpace returns the bytes that further downloads may add to the disk.
func (d *downloader) freeSpace() int64 {
	if d.room == nil {
		d.room = new(d.transfers.roomAt(d.tree.root.Name()))
	}
	return *d.room
}

// fits reports whether the disk has room for head to replace l.
func (d *downloader) fits(head record, l local) bool {
	return mayUseReserve(l, head) || d.need(head) <= max(d.freeSpace(), 0)
}

// idleParts returns the earlier downloads of the content of head.
func (d *downloader) idleParts(head record) []string {
	if d.parts == nil {
		d.parts = d.temps.idle()
	}
	if len(d.parts) == 0 {
		return nil
	}

	// A complete copy under another name is about to be installed there.
	return slices.DeleteFunc(slices.Clone(d.parts[partKey(head.contentID())]), func(disk string) bool {
		j := d.transfers.writerOf(disk)
		return j != nil && j.succeeded() && j.file.Path != head.Path
	})
}

// need returns the bytes that the download of head adds to the disk.
func (d *downloader) need(head record) int64 {
	for _, disk := range d.idleParts(head) {
		if d.temps.parts[disk] {
			return max(head.size()-partSize(d.tree, disk), 0)
		}
	}
	return head.size()
}

// addMove stages source, which has the content of head, to replace l.
func (d *downloader) addMove(head record, l local, source *local) {
	d.staged = append(d.staged, &stagedFile{version: head, target: l, temp: source.disk, source: source})
}

// fill writes the staged files, and makes them durable.
func (d *downloader) fill(ctx context.Context) error {
	d.bytes = 0
	err := newFiller(d.log, d.tree, d.progress.advance).fill(ctx, d.staged)
	if d.keepsComplete && errors.Is(err, client.ErrUnavailable) {
		d.outage = err
	} else if err != nil {
		return err
	}

	d.tree.syncStaged(d.staged...)
	return nil
}

// install puts the filled files in place, and passes their new states to received.
func (d *downloader) install(received func(fileState)) error {
	for _, s := range slices.Concat(d.filled, d.staged) {
		d.crashPoint()
		state, err := d.installFile(s)
		if err == nil {
			delete(d.temps.parts, s.temp)
			received(state)
		} else if err := d.fail(s, err); err != nil {
			return err
		}
	}

	d.filled = nil
	d.staged = nil
	return nil
}

// installFile is like [tree.install], but refuses a journal from an earlier release. Before the
// download, its database may have been missing or unrecognizable.
func (d *downloader) installFile(s *stagedFile) (fileState, error) {
	name := s.target.Path
	if _, ok := databaseOf(name); !ok {
		return d.tree.install(s)
	}

	if d.tree.isJournal(name) || d.tree.hasJournalMagic(s.temp) {
		d.queue.rescan(name) // the next round decides whether to report it
		return fileState{}, failFile(name, errJournal)
	}
	return d.tree.install(s)
}

// fail handles a file that was not installed. It returns an error that affects more than the file.
func (d *downloader) fail(s *stagedFile, err error) error {
	name := s.target.Path
	d.abandon(s)
	d.temps.cleaned = false // the temporary file may have moved with its directory

	// Something else has filled the disk. The next round blocks the file.
	d.room = nil
	if s.err != nil && !errors.Is(err, errLost) && !d.fits(s.version, s.target) {
		d.queue.rescan(name)
		return nil
	}

	isLost := errors.Is(err, errLost)
	if isLost && d.outage != nil { // the outage has kept its content from arriving
		d.queue.rescan(name)
		return nil //nolint:nilerr // the round returns the outage after its commit
	}

	// The next pull may find another copy, and so may the pull since a transfer has ended.
	lostSincePull := isLost && d.foundLosses()
	if lostSincePull || isLost && slices.Contains(d.filled, s) {
		d.queue.rescan(name)
	}

	if e, ok := errors.AsType[*fileError](err); ok && !lostSincePull && !errors.Is(err, errChanged) {
		err = d.queue.postpone(d.log.index, s.target, e.err)
	}
	return d.queue.tolerate(err)
}

// foundLosses reports whether a read has failed since the pull. A clean-up may have moved the
// content, which the next pull shows.
func (d *downloader) foundLosses() bool { return d.log.losses() > d.lostBefore }

// abandon keeps a large download for the next attempt, unless it could not be written.
func (d *downloader) abandon(s *stagedFile) {
	_, isPart := d.temps.parts[s.temp]
	writable := s.err == nil || errors.Is(s.err, errLost)
	if isPart && writable {
		d.temps.release(s)
		return
	}
	delete(d.temps.parts, s.temp)
	d.tree.discard(s)
}

// abort abandons the staged files.
func (d *downloader) abort() {
	for _, s := range d.staged {
		d.abandon(s)
	}
}

// copyNow writes version to the unused path of target, apart from the batch.
func (d *downloader) copyNow(ctx context.Context, version record, target local) error {
	s := stage(version, target)
	defer d.tree.discard(s)

	if err := newFiller(d.log, d.tree, d.progress.advance).fill(ctx, []*stagedFile{s}); err != nil {
		return err
	}
	d.tree.syncStaged(s)

	_, err := d.tree.install(s)
	return err
}
