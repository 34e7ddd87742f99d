// Package admin defines what the owner can do with a relay. The window and the commands use one
// interface, [Owner], whether the relay runs in their process, in another one or not at all.
// [Reader], [Keeper] and [Editor] are the operations that also work on a stopped relay, and [Service]
// is those that need neither the program's settings nor its listeners.
//
// CONTRIBUTING.md lists the steps that add an operation. Package computer defines what the window
// does on its own computer. The other packages below this one compute what the owner sees from the
// operations.
package admin

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"

	"hearth/relay/protocol"
)

// Owner is every operation of a relay's owner. The interfaces that it embeds group the
// operations by what they need. The operations listed here need the program's settings or
// listeners, and package server implements them.
type Owner interface {
	Service

	Network
	Settings
	ActionSettings

	// ChangeOffsite saves and applies a change. On error, nothing is saved.
	ChangeOffsite(ctx context.Context, change OffsiteChange) error
}

// Service is the operations that the relay library implements. Those listed here need a
// running relay.
type Service interface {
	Keeper
	Editor
	Inbox
	CAReplacer
	BlobRepairer

	ActionTester
	Archives
	Automations
	Sharing

	// PublishEvent appends an event, a JSON object with a "type", and returns its
	// position. It creates a missing stream. Its errors are suitable for users.
	PublishEvent(ctx context.Context, stream StreamRef, event string) (position uint64, err error)

	// RuleBacklog counts the waiting events. An enabled, unknown or invalid rule has none.
	RuleBacklog(ctx context.Context, q BacklogQuery) (Backlog, error)

	// SkipBacklog makes a rule pass its waiting events without firing. It does not enable the rule.
	SkipBacklog(ctx context.Context, rule RuleRef) error

	// DeleteBlobs deletes retired blobs and returns the bytes freed. It waits for a running
	// backup or export, and skips unknown and protected blobs. It fails unless the stream
	// contains the cursor of the retirement.
	DeleteBlobs(ctx context.Context, d BlobDeletion) (freed int64, err error)

	// StreamCutoff finds the entries of a stream that have reached an age.
	StreamCutoff(ctx context.Context, r CutoffRequest) (Cutoff, error)

	// LostBlobs lists the missing and corrupt blobs of a stream, which clients do not see.
	LostBlobs(ctx context.Context, stream StreamRef) ([]protocol.BlobID, error)

	// ProtectedBlobs lists the blobs of a stream that the data from before a restore needs.
	ProtectedBlobs(ctx context.Context, stream StreamRef) ([]protocol.BlobID, error)

	// DismissRefusals ends lasting refusals, and ignores the other entries of list. A refusal
	// returns with the device's next refused request.
	DismissRefusals(ctx context.Context, list []FetchID) error

	// EditJob gives a job today's rules in one transaction, and returns its limit.
	EditJob(ctx context.Context, edit JobEdit) (time.Duration, error)
}

// JobEdit changes the rules of a job.
type JobEdit struct {
	Name    string        `json:"name"`
	Limit   time.Duration `json:"limit,omitempty"`   // the silence that raises an alert; 0 keeps it
	Channel *string       `json:"channel,omitempty"` // nil keeps the channels, and "" removes them
	Force   bool          `json:"force,omitempty"`   // replaces rules that the owner has changed
}

// Editor is the operations that change the database of a running or stopped relay.
type Editor interface {
	Devices
	Hooks

	// SetAdmin sets whether the device with the given key ID is an administrator, or returns
	// ErrNotFound. Only a [Key.Linked] device with write access can be one.
	// Turning it off ends the device's open owner requests.
	SetAdmin(ctx context.Context, id string, admin bool) error

	// SetSyncAlert sets whether the device with the given key ID raises an alert when it stops
	// syncing, or returns ErrNotFound. A change restarts the count of days.
	SetSyncAlert(ctx context.Context, id string, on bool) error

	// JobResults returns "ok" or "failed" by the name of a job's hook, for the job's newest success
	// or failure. The value is empty or missing if no result is known.
	JobResults(ctx context.Context) (map[string]string, error)

	// ChannelRules lists the unarchived rules that send alerts to a channel.
	ChannelRules(ctx context.Context, channel string) ([]RuleRef, error)

	// ReleaseStream unblocks the name of an erased stream.
	ReleaseStream(ctx context.Context, stream StreamRef) error
}

// Keeper adds the operations that keep the data of a running or stopped relay safe. They change
// backups, buckets, state files or what the relay serves, but not the database of a stopped relay.
type Keeper interface {
	Reader
	Buckets
	Protector
	Verifier
}

// Reader is the operations that only read a running or stopped relay and its backups.
type Reader interface {
	Relay
	Reducer
	Scanner

	Keys(ctx context.Context) ([]Key, error)
	ListHooks(ctx context.Context) ([]Hook, error)
	Export(ctx context.Context, to io.Writer, streams []StreamRef) error

	// Fetches lists the readers of a stream, or of all streams for the zero name: the refused, and
	// then the furthest behind first. It omits revoked and expired keys.
	Fetches(ctx context.Context, stream StreamRef) ([]Fetch, error)

	// PreviewErasure returns ErrNotFound if the name has no stream and no blobs.
	PreviewErasure(ctx context.Context, stream StreamRef) (Erasure, error)

	// ErasedStreams lists the blocked names, ordered by space and name.
	ErasedStreams(ctx context.Context) ([]ErasedStream, error)

	// Protection reports whether a backup can bring the data back.
	Protection(ctx context.Context, q ProtectionQuery) (Protection, error)

	// Offsite returns the plan and status of the off-site backups. It never has the key.
	Offsite(ctx context.Context) (Offsite, error)

	// ListOtherBackups reads the backups that [Backups.Others] describes from a place, newest first.
	ListOtherBackups(ctx context.Context, p BackupPlace) ([]Backup, error)
}

// StoppedEditor is the Editor of a stopped relay. See relay.Edit.
type StoppedEditor interface {
	Editor
	Inbox
	CAReplacer
	BlobRepairer

	// ServerName returns the host name that the relay has for HTTPS clients with these TLS files.
	ServerName(tlsCert, tlsKey string) (string, error)

	// EraseStream erases a stream and blocks its name. No other call may follow it.
	EraseStream(ctx context.Context, stream StreamRef) error
}

// AllStreams iterates over a relay's streams. It stops after yielding an error.
func AllStreams(ctx context.Context, r Reader) iter.Seq2[Stream, error] {
	return func(yield func(Stream, error) bool) {
		var after StreamRef
		for {
			streams, err := r.Streams(ctx, after, MaxPage)
			if err != nil {
				yield(Stream{}, err)
				return
			}
			for _, s := range streams {
				if !yield(s, nil) {
					return
				}
			}
			if len(streams) < MaxPage {
				return
			}
			after = streams[len(streams)-1].StreamRef
		}
	}
}

// HeadCursor returns the text form of the cursor at the head of s.
func HeadCursor(s Stream) string {
	return fmt.Sprintf("%d.%s.%s", s.Head, s.Identity, s.Link)
}
