package foldersync

import (
	"context"
	"errors"
)

// downloader writes the files that a round receives, and puts them in place.
type downloader struct {
	log        *replica
	tree       *tree
	queue      *queue
	temps      *temps
	progress   *progress
	crashPoint func()
	lostBefore int // see [replica.losses]; at the pull

	staged []*stagedFile
	bytes  int64 // of the staged files that need content
}

// temps knows the temporary files in a folder.
type temps struct {
	parts   map[string]bool // partial downloads, by their path on disk
	cleaned bool            // no others are left over
}

// add stages head to replace l.
func (d *downloader) add(head record, l local) {
	s := stage(head, l)
	if resumable(head) {
		s = d.tree.stagePart(head, l)
	}
	d.staged = append(d.staged, s)
	d.bytes += head.size()
}

// addMove stages source, which has the content of head, to replace l.
func (d *downloader) addMove(head record, l local, source *local) {
	d.staged = append(d.staged, &stagedFile{version: head, target: l, temp: source.disk, source: source})
	d.progress.advance(head.size())
}

// fill writes the staged files, and makes them durable.
func (d *downloader) fill(ctx context.Context) error {
	d.bytes = 0
	if err := d.log.fill(ctx, d.tree, d.staged, d.progress.advance); err != nil {
		return err
	}
	d.tree.syncStaged(d.staged...)
	return nil
}

// install puts the filled files in place, and passes their new states to received.
func (d *downloader) install(received func(fileState)) error {
	for _, s := range d.staged {
		d.crashPoint()
		state, err := d.installFile(s)
		if err == nil {
			received(state)
		} else if err := d.fail(s, err); err != nil {
			return err
		}
	}

	d.progress.complete(len(d.staged))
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
		d.queue.dirty[name] = true // the next round decides whether to report it
		return fileState{}, failFile(name, errJournal)
	}
	return d.tree.install(s)
}

// fail handles a file that was not installed. It returns an error that affects more than the file.
func (d *downloader) fail(s *stagedFile, err error) error {
	d.abandon(s)
	d.temps.cleaned = false // the temporary file may have moved with its directory

	if errors.Is(err, errLost) && d.foundLosses() {
		d.queue.dirty[s.target.Path] = true
	} else if e, ok := errors.AsType[*fileError](err); ok && !errors.Is(err, errChanged) {
		err = d.queue.postpone(d.log.index, s.target, e.err)
	}
	return d.queue.tolerate(err)
}

// foundLosses reports whether a read has failed since the pull. A clean-up may have moved the
// content, which the next pull shows.
func (d *downloader) foundLosses() bool { return d.log.losses() > d.lostBefore }

// abandon keeps a large download for the next attempt, unless it could not be written.
func (d *downloader) abandon(s *stagedFile) {
	writable := s.err == nil || errors.Is(s.err, errLost)
	if s.source == nil && resumable(s.version) && writable {
		d.temps.parts[s.temp] = true
	} else {
		d.tree.discard(s)
	}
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

	if err := d.log.fill(ctx, d.tree, []*stagedFile{s}, d.progress.advance); err != nil {
		return err
	}
	d.tree.syncStaged(s)

	_, err := d.tree.install(s)
	return err
}
