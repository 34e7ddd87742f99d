package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/client"
)

const (
	// MaxFileSizeLimit is the maximum of [Options.MaxFileSize], and its default in format 2.
	MaxFileSizeLimit = 64 << 30

	defaultFileSize1 = 256 << 20
	maxFileSize1     = 1 << 30 // at which a chunk list still fits in one entry
)

// Options configures a synced folder. Dir, Data, Relay and a passphrase or key are required.
type Options struct {
	Dir    string // the folder, which must exist
	Data   string // the data folder, outside Dir
	Stream string // defaults to the previous stream, or else to [StreamName]

	// Relay returns the relay's current address and access key. It is called before each pass.
	Relay func() (client.Relay, error)

	Passphrase string     // surrounding spaces and the Unicode form do not matter
	Key        []byte     // from [Folder.Key]
	Create     bool       // create the stream if it does not exist
	Exclusive  bool       // with Create: a stream without a state is new, and must not exist
	KDF        client.KDF // for a new stream

	// Wrapped, if set, replaces Stream and the secrets. Unless Dir is empty, a join then needs a
	// Confirm that shows the folder's creator and date.
	Wrapped *WrappedFolder

	MaxFileSize int64 // larger files are skipped and reported; 0 means as last time

	// Computer returns the name for history and conflict copies. It is called before each pass.
	// The default is the host name.
	Computer func() string

	// Metered, if set, reports whether large files must wait now. It must not block.
	Metered func() bool

	// UploadPurged lists files and directories that are uploaded even if their content was purged.
	UploadPurged []string

	// Confirm, if set, is called before the first sync writes to the folder. Its error ends [Open].
	Confirm func(Preview) error

	// OnStatus receives progress and results, on the goroutine that syncs.
	OnStatus func(Status)

	// OnMoveRepeated is called on that goroutine after a sync has repeated a move that a restore had undone.
	OnMoveRepeated func(context.Context, *Folder)

	// OnCopy receives a notice for the user if the folder turns out to be restored, or a copy that differs or
	// takes long to read. [Open] can call it too. Another notice follows if deleted files have returned.
	OnCopy func(notice string)

	Space string // on the relay, if the access key is the owner's token

	leaving     []string      // the directories that [Folder.LeaveOff] is uploading
	quietTime   time.Duration // replaces the constant in tests
	closeAtOnce bool          // spares tests the wait in settleDate
	dateUnit    time.Duration // of the marker's date; a second, except in the tests that skip that wait
	afterCheck  func(string)  // if not nil, it replaces [tree.afterCheck] in a round
}

func (o Options) withDefaults() Options {
	if o.OnCopy == nil {
		o.OnCopy = func(string) {}
	}
	o.quietTime = cmp.Or(o.quietTime, quietTime)
	o.dateUnit = cmp.Or(o.dateUnit, time.Second)
	o.Dir = Resolve(o.Dir)
	o.Passphrase = normalizePassphrase(o.Passphrase)
	o.MaxFileSize = min(o.MaxFileSize, MaxFileSizeLimit)
	if o.Wrapped != nil {
		o.Stream = o.Wrapped.Stream
		o.Key = o.Wrapped.key.Key
		o.Passphrase = ""
		o.Create = false
	}
	return o
}

func (o Options) computer() string {
	name, _ := os.Hostname() // only a label
	if o.Computer != nil {
		name = cmp.Or(o.Computer(), name)
	}
	return escape.Truncate(cmp.Or(name, "unknown"), maxName)
}

func normalizePassphrase(text string) string { return norm.NFC.String(strings.TrimSpace(text)) }

// clientOptions returns the options for a stream. s is the format entry with which it is
// created, or nil for format 1.
func (o Options) clientOptions(relay client.Relay, stream string, s *start) client.Options {
	c := client.Options{Relay: relay, Stream: stream, Passphrase: o.Passphrase, Key: o.Key, KDF: o.KDF, FixedPassphrase: true, SkipForeign: true}
	c.UserAgent = admin.SyncUserAgent
	if s != nil {
		c.Initial = [][]byte{encodeEntry(entry{format: format2, Start: s})}
	}
	return c
}

// openStream opens an existing stream without a state file, so that a sync can run beside it.
func (o Options) openStream(ctx context.Context, name string) (*client.Stream, error) {
	relay, err := o.Relay()
	if err != nil {
		return nil, err
	}

	c := o.clientOptions(relay, name, nil)
	c.UseReserve = true // only a clean-up puts blobs this way
	c.Space = o.Space
	return client.Open(ctx, c)
}

// newStart returns the format entry for a stream that o creates, or nil if o only joins.
func (o Options) newStart(ctx context.Context, relay client.Relay) (*start, error) {
	if !o.Create {
		return nil, nil
	}

	_, err := client.BlobStreams(ctx, relay)
	if errors.Is(err, client.ErrNoBlobs) {
		return nil, fmt.Errorf("%w, which a new folder needs", err)
	}
	return new(start), err
}
