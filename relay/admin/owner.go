// Package admin defines what the owner can do with a relay. The window and the commands
// use one interface, [Owner], whether the relay runs in their process, in another one or
// not at all.
//
// The interfaces of package console are released and cannot grow. New operations and their
// JSON-tagged types go here; CONTRIBUTING.md lists the steps. The packages below this one
// compute what the owner sees from these operations.
package admin

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"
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
// running relay. The result of relay.Relay.Console implements it.
type Service interface {
	Reader
	Editor
	Inbox
	Backlogs
	Blobs
	CAReplacer
	Repairer

	ActionTester
	Archives
	Automations
	Publisher
	Sharing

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
	Administrators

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

// Administrators selects the devices that may act as the owner.
type Administrators interface {
	// SetAdmin sets whether the device with the given key ID is an administrator, or returns
	// ErrNotFound. Only a [admin.Key.Linked] device with write access can be one.
	// Turning it off ends the device's open owner requests.
	SetAdmin(ctx context.Context, id string, admin bool) error
}

// Inbox is the operations on the alerts of a running or stopped relay.
type Inbox interface {
	BasicInbox

	// CatchUpAlerts reads a limited part of the events that the inbox has not seen, and
	// reports whether none remain. Until then, Alerts can lack the newest alerts.
	CatchUpAlerts(ctx context.Context) (done bool, err error)
}

// Reader is the operations that read the database of a running or stopped relay.
type Reader interface {
	Relay
	Buckets
	FetchLister
	Protector
	Reducer
	Scanner

	Keys(ctx context.Context) ([]Key, error)
	ListHooks(ctx context.Context) ([]Hook, error)
	Export(ctx context.Context, to io.Writer, streams []StreamRef) error

	// PreviewErasure returns ErrNotFound if the name has no stream and no blobs.
	PreviewErasure(ctx context.Context, stream StreamRef) (Erasure, error)

	// ErasedStreams lists the blocked names, ordered by space and name.
	ErasedStreams(ctx context.Context) ([]ErasedStream, error)
}

// StoppedEditor is the Editor of a stopped relay. The value that relay.EditKeys passes to
// its callback implements it.
type StoppedEditor interface {
	Editor
	Inbox
	CAReplacer
	Repairer

	// Verify is like that of a running relay: it records which blobs are lost.
	Verify(ctx context.Context, only StreamRef, progress func(done, total uint64)) (Verification, error)

	// ServerName is relay.ServerName for a caller that holds the data folder's lock.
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

// DiskFree returns the free bytes to display. The released field has 1 for a full disk.
func DiskFree(o Overview) uint64 {
	if o.DiskFree == 1 {
		return 0
	}
	return o.DiskFree
}

// HeadCursor returns the text form of the cursor at the head of s.
func HeadCursor(s Stream) string {
	return fmt.Sprintf("%d.%s.%s", s.Head, s.Identity, s.Link)
}
