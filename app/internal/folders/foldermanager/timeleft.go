package foldermanager

import (
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/wake"
	"hearth/relay/admin/computer"
)

const (
	// A transfer is shown once it has lasted showAfter, and ends after a pause of transferPause.
	// The state thus stays steady while files arrive one by one.
	showAfter     = time.Second
	transferPause = 5 * time.Second

	// The time left follows the speed of the last one or two speedPeriods, once it is known for minSpeedTime.
	speedPeriod  = 20 * time.Second
	minSpeedTime = 3 * time.Second
)

// transfer adds up the rounds of passes that follow each other closely.
type transfer struct {
	start, end     time.Time // end is zero during a pass
	sourceComputer string
	first, last    foldersync.Status // the transfer's first and latest status
	older, newer   sample
}

// sample is the bytes that were done at a time.
type sample struct {
	time  time.Time
	bytes int64
}

// track adds a status to the folder's transfer.
func (f *folder) track(s foldersync.Status, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	t := &f.transfer
	signal := func() { wake.Signal(f.changed) }

	switch {
	case s.Phase == foldersync.Syncing:
		if !t.isOpen(now) {
			begin := sample{now, s.EarlierBytes + s.DoneBytes}
			*t = transfer{start: now, first: s, older: begin, newer: begin}
			time.AfterFunc(showAfter, signal)
		}
		t.advance(s, now)
	case s.Sent+s.Received == 0: // retrying a problem must not prolong the transfer
		*t = f.settled
	default:
		t.advance(s, now)
		t.end = now
		f.settled = *t
		time.AfterFunc(transferPause, signal)
	}
}

func (f *folder) endTransfer() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.transfer = transfer{}
	f.settled = transfer{}
}

func (t *transfer) isOpen(now time.Time) bool {
	return !t.start.IsZero() && (t.end.IsZero() || now.Sub(t.end) < transferPause)
}

func (t *transfer) advance(s foldersync.Status, now time.Time) {
	if s.DoneBytes > 0 || s.From != "" {
		t.sourceComputer = s.From
	}
	t.last = s
	t.end = time.Time{}

	if now.Sub(t.newer.time) >= speedPeriod {
		t.older = t.newer
		t.newer = sample{now, s.EarlierBytes + s.DoneBytes}
	}
}

// overlay makes f show the transfer, if that is open and has lasted long enough.
func (t *transfer) overlay(f *computer.Folder, now time.Time) {
	last := now
	if !t.end.IsZero() {
		last = t.end
	}
	if !t.isOpen(now) || last.Sub(t.start) < showAfter {
		return
	}

	f.State = computer.FolderSyncing
	f.Message = ""

	files := t.last.Earlier - t.first.Earlier
	bytes := t.last.EarlierBytes - t.first.EarlierBytes
	f.Done = files + t.last.Done
	f.Total = files + t.last.Total
	f.DoneBytes = bytes + t.last.DoneBytes
	f.TotalBytes = bytes + t.last.TotalBytes
	if t.last.OnlyDeletionsWait() {
		f.WaitingDeletions = t.last.WaitingDeletions
	}
}

// left estimates the remaining time. It returns 0 if that is unknown.
func (t *transfer) left(now time.Time) time.Duration {
	elapsed := now.Sub(t.older.time)
	done := t.last.EarlierBytes + t.last.DoneBytes - t.older.bytes
	if elapsed < minSpeedTime || done <= 0 {
		return 0
	}

	const limit = 1000 * time.Hour // against an overflow
	return time.Duration(min(float64(elapsed)*float64(t.last.TotalBytes-t.last.DoneBytes)/float64(done), float64(limit)))
}
