package relay

import (
	"errors"
	"syscall"

	"hearth/relay/backup"
	"hearth/relay/console"
	"hearth/relay/reflex"
	"hearth/relay/store"
)

// SetSystemEvents selects the kinds of system events that are published to the _relay
// streams.
func (r *Relay) SetSystemEvents(kinds []reflex.HappeningKind) { r.systemEvents.SetKinds(kinds) }

// onCommit receives the new heads of each commit.
func (r *Relay) onCommit(moves []store.Moved) {
	r.hub.Publish(moves)
	r.systemEvents.ReportHeads(moves)
}

// ReportBackup reports the result of a backup.
func (r *Relay) tellBackup(made backup.Kept, err error) {
	if err != nil {
		r.systemEvents.broadcast(reflex.BackupFailed{Reason: backupFailureReason(err)})
		return
	}
	r.systemEvents.broadcast(reflex.BackupDone{
		File: made.Name, Streams: made.Streams, Entries: made.Entries, Bytes: made.Bytes,
		Encrypted: made.Encrypted, Lacking: len(made.Lacking),
	})
}

// backupFailureReason maps a backup error to its reason code.
func backupFailureReason(err error) reflex.BackupFailure {
	switch {
	case isA[*backup.MissingError](err), isA[*backup.NoFolderError](err):
		return reflex.FolderMissing
	case isA[*backup.AccessError](err):
		return reflex.FolderForbidden
	case isA[*backup.OthersError](err):
		return reflex.FolderOthers
	case isA[*backup.RoomError](err), errors.Is(err, syscall.ENOSPC):
		return reflex.FolderFull
	case isA[*backup.UnreadableError](err):
		return reflex.BackupUnreadable
	default:
		return reflex.BackupOther
	}
}

// ReportVerification reports the result of verifying one stream, or all streams if only
// is zero.
func (r *Relay) tellVerified(only console.StreamRef, v console.Verification) {
	event := reflex.Verified{
		Stream: only.Name, Streams: v.Streams, Entries: v.Entries, Bytes: v.Bytes, Damaged: len(v.Damaged), Faults: len(v.Faults),
	}
	for _, d := range v.Damaged {
		r.systemEvents.add(d.Space, reflex.Damaged{Stream: d.Name, Position: d.Position})
	}
	if only == (console.StreamRef{}) {
		r.systemEvents.broadcast(event)
	} else {
		r.systemEvents.add(only.Space, event)
	}
}
