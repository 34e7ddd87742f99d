package systemevents

import (
	"errors"
	"syscall"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/internal/data/diskspace"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/backup"
	"hearth/relay/store"
)

// ReportHeads reports new stream heads. It runs on the path of every write.
func (p *Publisher) ReportHeads(moves []store.Moved) {
	p.mu.Lock()
	defer p.mu.Unlock()
	created, moved := p.enabled[automation.StreamsCreated], p.enabled[automation.StreamsMoved]
	if !created && !moved {
		return
	}
	now := time.Now()
	for _, m := range moves {
		if m.Name == automation.RelayStream {
			continue
		}
		if q := p.queue(now, m.Space); q != nil {
			q.used = true
			q.addHead(now, m, created, moved)
		}
	}
	p.wake()
}

// ReportRefusal reports a refused request. It ignores anonymous network clients, which
// could cause refusals at no cost, and requests for _relay itself.
func (p *Publisher) ReportRefusal(v access.Client, code, action, stream string) {
	known := v.Space != "" && (v.Key != "" || v.Loopback)
	if !known || stream == automation.RelayStream {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.enabled[automation.Refusals] {
		return
	}
	now := time.Now()
	if q := p.queue(now, v.Space); q != nil {
		q.addRefusal(now, refusalKey{code, v.Key}, action, stream)
		p.wake()
	}
}

// ReportKey reports that a key of a space was added or revoked.
func (p *Publisher) ReportKey(space string, event automation.SystemEvent) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.enabled[automation.Devices] {
		return
	}
	if q := p.queue(time.Now(), space); q != nil {
		q.used = true // the owner chose this space, so it gets events before its first stream
		q.add(event)
		p.wake()
	}
}

// ReportCause reports that a run publishes to a stream.
func (p *Publisher) ReportCause(ref store.Ref, by automation.Causation) { p.causes.record(ref, by) }

// ReportBackup reports the result of a backup. A guest's backup has no event, because a restore
// would not choose it.
func (p *Publisher) ReportBackup(made backup.Kept, offsite bool, err error) {
	if err != nil {
		p.broadcast(automation.BackupFailed{Reason: backupFailureReason(err), Offsite: offsite})
		return
	}
	if made.Guest {
		return
	}

	p.broadcast(automation.BackupDone{
		File: made.Name, Streams: made.Streams, Entries: made.Entries, Bytes: made.Bytes,
		Encrypted: made.Encrypted, Lacking: len(made.Lacking), Offsite: offsite,
	})
}

// backupFailureReason maps a backup error to its reason code.
func backupFailureReason(err error) automation.BackupFailure {
	switch {
	case cause.Has[*backup.MissingError](err), cause.Has[*backup.NoFolderError](err), cause.Has[*backup.HangError](err):
		return automation.FolderMissing
	case cause.Has[*backup.AccessError](err), errors.Is(err, bucket.ErrDenied):
		return automation.FolderForbidden
	case cause.Has[*backup.ForeignFolderError](err), errors.Is(err, bucket.ErrOtherCopy), errors.Is(err, bucket.ErrOtherRelay):
		return automation.FolderOthers
	case cause.Has[*backup.NoSpaceError](err), errors.Is(err, syscall.ENOSPC), errors.Is(err, bucket.ErrFull):
		return automation.FolderFull
	case cause.Has[*backup.UnreadableError](err):
		return automation.BackupUnreadable
	default:
		return automation.BackupOther
	}
}

// ReportVerification reports the result of verifying one stream, or all streams if only
// is zero.
func (p *Publisher) ReportVerification(only admin.StreamRef, v admin.Verification) {
	event := automation.Verified{
		Stream: only.Name, Streams: v.Streams, Entries: v.Entries, Bytes: v.Bytes, Damaged: len(v.Damaged), Faults: len(v.Faults),
	}
	for _, d := range v.Damaged {
		p.add(d.Space, automation.StreamCorrupt{Stream: d.Name, Position: d.Position})
	}
	if only == (admin.StreamRef{}) {
		p.broadcast(event)
	} else {
		p.add(only.Space, event)
	}
}

// checkDisk reports when disk space becomes low and when it recovers.
func (p *Publisher) checkDisk() {
	free, total := p.disk()
	switch {
	case total == 0:
	case !p.diskLow && free < diskspace.Reserve && p.hasStreams():
		p.diskLow = true
		p.broadcast(automation.DiskLow{Free: free})
	case p.diskLow && free >= diskspace.Recovered:
		p.diskLow = false
		p.broadcast(automation.DiskOK{Free: free})
	}
}
