package foldersync

import "context"

const (
	// batchFiles and maxBatchBytes limit the changes that share one round of disk syncs.
	batchFiles    = 2000
	maxBatchBytes = 64 << 20

	// firstVersions are sent early, so that the other computers can begin. A long connection omits that.
	firstVersions = 500

	// maxUnindexed is the number of uploaded chunks that a round remembers before it pulls.
	maxUnindexed = 50_000
)

// batch collects the results of merges, and commits them together.
type batch struct {
	log            *replica
	tree           *tree
	queue          *queue
	uploads        *uploader
	downloads      *downloader
	dates          dirDates
	status         *Status
	windows        *windowsNames
	checkDirectory func() error
	noteChange     func() error // dates the marker before the index records a change
	crashPoint     func()

	bases   []fileState
	adopted []record // the new bases of files that another program may have written
	changed bool     // one of the bases is another version than before
	early   bool     // the first versions are sent early
}

// received records that a head has been applied.
func (b *batch) received(f fileState) {
	b.bases = append(b.bases, f)
	b.changed = true
	b.status.Received++
	b.dates.receive(f.base)
	if isIgnoreLike(f.base.Path) {
		b.queue.rescan(f.base.Path) // to apply the new rules
	}
}

// commitIfFull keeps the memory of a very large round bounded.
func (b *batch) commitIfFull(ctx context.Context) error {
	u, d := b.uploads, b.downloads
	files := len(b.bases) + len(u.versions) + len(u.complete) + len(d.staged) + len(d.filled)
	early := b.early && len(u.versions) >= firstVersions
	if !early && files < batchFiles && u.bytes+d.bytes < maxBatchBytes {
		return nil
	}
	b.early = false

	if err := b.commit(ctx); err != nil || len(u.packer.chunks) < maxUnindexed {
		return err
	}
	clear(u.packer.chunks)
	return b.log.pull(ctx)
}

// transfer completes the uploads and downloads.
func (b *batch) transfer(ctx context.Context) error {
	if err := b.uploads.flush(ctx); err != nil {
		return err
	}
	if err := b.downloads.fill(ctx); err != nil {
		return err
	}

	if err := b.checkDirectory(); err != nil {
		return err
	}
	return b.downloads.install(b.received)
}

// commit completes the batch. Sent and received files are durable before the index lists them, or a
// power cut could look like an edit or a deletion. Versions are in the index before they are sent, or
// they could come back as another computer's change.
//
// Every change takes these steps, also if its file was transferred in the background:
//
//  1. Store the blobs, and write and sync the temporary files.
//  2. Check the marker, which ties the folder to its index.
//  3. Check that each target is unchanged, and rename over it. Sync the directories, and the
//     user's files that get a new base.
//  4. Date the marker, and record that date. Then store the new bases in one transaction.
//  5. Queue and send the announcements and the new versions.
//
// A crash before step 4 leaves files that equal a known version. A later crash leaves bases that
// descend from their heads. The merge rules cover both cases. TestMerge, TestModel and
// TestPhotosAndVideo check that with kills, and TestPowerCuts with copies of an ext4 image.
func (b *batch) commit(ctx context.Context) error {
	if err := b.transfer(ctx); err != nil {
		return err
	}

	for _, name := range b.tree.kept {
		b.queue.rescan(name)
	}
	b.tree.kept = nil

	if err := b.tree.syncDirs(); err != nil {
		return err
	}

	versions := b.uploads.complete
	b.uploads.complete = nil
	b.syncLocalChanges(versions)

	if b.changed || len(versions) > 0 {
		if err := b.noteChange(); err != nil {
			return err
		}
	}

	b.rescanPending()
	b.crashPoint()
	if err := b.log.index.saveBases(append(b.bases, versions...)); err != nil {
		return err
	}
	b.bases = nil
	b.changed = false

	for _, f := range versions {
		if !b.dates.sent[f.base.Path] {
			b.status.Sent++
			b.windows.noteSent(f.base)
		}
	}
	return b.uploads.push(ctx, versions...)
}

// rescanPending makes a scan find the changes of access that a new head has passed, also after a crash.
func (b *batch) rescanPending() {
	for i, f := range b.bases {
		if !f.isPending() {
			continue
		}

		b.bases[i].stamp = stampUnknown
		if f.base.Kind == kindDir {
			b.bases[i].stamp = stampFormerDir
		}
		b.queue.rescan(f.base.Path)
	}
}

// syncLocalChanges flushes the files that the batch sends or adopts.
func (b *batch) syncLocalChanges(sent []fileState) {
	versions := b.adopted
	b.adopted = nil
	for _, f := range sent {
		versions = append(versions, f.base)
	}
	b.tree.syncPaths(versions...)
}

// abort keeps what lets the next pass resume the transfers.
func (b *batch) abort() {
	b.downloads.abort()
	b.uploads.abort()
}
