package foldersync

import "errors"

const (
	// waitSize is the size in bytes above which files wait while the connection is metered.
	waitSize = 10_000_000

	// maxJobAttempts ends a pass although a large file keeps changing.
	maxJobAttempts = 3
)

// Reasons why a path waits. None is a failure.
var (
	errTransfer    = errors.New("its transfer has not ended")
	errWaitMetered = errors.New("the connection is metered")
	errNoSpace     = errors.New("it does not fit on the disk")
)

// waitMeteredError is errWaitMetered with the size of the file, which the task of a rehash lacks.
type waitMeteredError int64

func (e waitMeteredError) Error() string { return errWaitMetered.Error() }
func (e waitMeteredError) Unwrap() error { return errWaitMetered }

// spaceError is errNoSpace with the bytes that a download needs.
type spaceError int64

func (e spaceError) Error() string { return errNoSpace.Error() }
func (e spaceError) Unwrap() error { return errNoSpace }

// isLarge reports whether the content of a file may have to wait. Ignore files never do.
func (m *merger) isLarge(name string, size int64) bool {
	return size > m.transfers.smallFile && !isIgnoreLike(name)
}

// takesJob reports whether a transfer moves the content of a file, and counts that attempt.
// Format 1 has no blobs, so a round moves all content itself.
func (m *merger) takesJob(name string, size int64) bool {
	if m.log.index.format() == format1 || !m.isLarge(name, size) || m.attempts[name] >= maxJobAttempts {
		return false
	}
	m.attempts[name]++
	return true
}

// uploadLater fails if the content of l is left to a transfer, or must wait.
func (m *merger) uploadLater(l local) error {
	size := l.info.Size()
	if m.uploads.paused != nil || size > m.uploads.limit {
		return nil //nolint:nilerr // the uploader handles a refusal
	}
	if m.metered && size > waitSize {
		return waitMeteredError(size)
	}

	// A running sync would cancel each transfer of a file that keeps changing.
	isMedium := size > smallFile && size <= growingSize
	mayChange := m.queue.running && isMedium && l.stamp == stampUnknown

	j := m.transfers.result(l)
	tried := j != nil && j.isUpload() && j.succeeded() // but some chunks have been lost or retired since
	if tried || mayChange || !m.takesJob(l.Path, size) {
		return nil
	}

	m.transfers.add(&job{file: l, contentSize: size, foundAt: m.foundAt})
	return errTransfer
}

// fetch stages the content of head to replace l, or leaves it to a transfer.
func (m *merger) fetch(l local, head record) error {
	if m.downloads.addResult(head, l) {
		return nil
	}
	if err := m.checkDownload(l, head); err != nil {
		return err
	}

	if m.takesJob(l.Path, head.size()) {
		m.downloads.addJob(head, l, m.foundAt)
		return errTransfer
	}
	m.downloads.add(head, l)
	return nil
}

// checkDownload fails if head must wait, or does not fit.
func (m *merger) checkDownload(l local, head record) error {
	mustWait := m.metered && head.size() > waitSize && !isIgnoreLike(l.Path)
	if mustWait && !l.sameContent(head) {
		return waitMeteredError(head.size())
	}
	if !m.downloads.fits(head, l) {
		return spaceError(m.downloads.need(head))
	}
	return nil
}
