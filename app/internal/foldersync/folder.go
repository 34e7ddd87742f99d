// Package foldersync keeps a folder equal on several computers through an encrypted
// stream, which also holds its history. See docs/design/sync.md for the entry format and
// the merge rules.
package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/gofrs/flock"
	"golang.org/x/text/unicode/norm"

	"hearth/app/internal/appstate"
	"hearth/internal/escape"
	"hearth/relay/client"
	"hearth/relay/durable"
	"hearth/relay/protocol"
)

const (
	// DefaultMaxFileSize is the default of [Options.MaxFileSize].
	DefaultMaxFileSize = 256 << 20

	// MaxFileSizeLimit is its maximum, at which a chunk list still fits in one entry.
	MaxFileSizeLimit = 1 << 30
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
	KDF        client.KDF // for a new stream

	MaxFileSize int64  // larger files are skipped and reported
	Computer    string // shown in history and conflict copies; defaults to the host name

	// OnStatus receives progress and results, on the goroutine that syncs.
	OnStatus func(Status)
}

func (o Options) withDefaults() Options {
	host, _ := os.Hostname() // only a label
	o.Dir = Resolve(o.Dir)
	o.Passphrase = norm.NFC.String(strings.TrimSpace(o.Passphrase))
	o.Computer = escape.Truncate(cmp.Or(o.Computer, host, "unknown"), maxName)
	o.MaxFileSize = min(cmp.Or(o.MaxFileSize, DefaultMaxFileSize), MaxFileSizeLimit)
	return o
}

// Folder is an open synced folder. It is not safe for concurrent use.
type Folder struct {
	options Options
	state   string // see StateDir
	marker  marker
	lock    *flock.Flock
	index   *index
	relay   client.Relay
	stream  *client.Stream // nil until the relay's address is known

	ignore   ignoreRules
	problems map[string]error // by path
	status   Status
	cleaned  bool // no temporary files are left over

	// crashPoint is called between the steps that change files, the index or the stream.
	// Tests abort there.
	crashPoint func()
}

// Check reports the errors that [Open] would find without a passphrase or the relay. It
// returns the folder's stream, and whether Open would continue from an earlier sync.
func Check(o Options) (stream string, known bool, err error) {
	dir := Resolve(o.Dir)
	state := StateDir(o.Data, o.Dir)
	switch info, err := os.Stat(dir); {
	case errors.Is(err, fs.ErrNotExist):
		return "", false, fmt.Errorf("%w: %s", ErrMissing, dir)
	case err != nil:
		return "", false, err
	case !info.IsDir():
		return "", false, fmt.Errorf("%s is not a folder", dir)
	}

	if rel, err := filepath.Rel(dir, Resolve(state)); err == nil && filepath.IsLocal(rel) {
		return "", false, fmt.Errorf("the data folder %s must be outside the synced folder %s", o.Data, dir)
	}

	saved, err := readState(state)
	if errors.Is(err, ErrNotSynced) {
		name, err := protocol.ParseName(cmp.Or(o.Stream, StreamName(dir)))
		return string(name), false, err
	}
	if err != nil {
		return "", false, err
	}

	found, err := readMarker(dir)
	if err != nil {
		return "", false, err
	}

	for _, other := range []string{o.Stream, found.Stream} {
		if other != "" && other != saved.Stream {
			return "", false, fmt.Errorf("%w: %s was synced with %q, not %q", ErrOtherStream, dir, saved.Stream, other)
		}
	}

	_, err = os.Stat(filepath.Join(state, indexFile))
	return saved.Stream, found == saved && !errors.Is(err, fs.ErrNotExist), nil
}

// Open locks a folder for syncing. The first time, it joins or creates the stream and
// writes the marker; later it needs no network. The caller must call Close.
func Open(ctx context.Context, o Options) (*Folder, error) {
	o = o.withDefaults()
	stream, known, err := Check(o)
	if err != nil {
		return nil, err
	}

	o.Stream = stream
	f := &Folder{options: o, state: StateDir(o.Data, o.Dir), problems: make(map[string]error), crashPoint: func() {}}
	if err := durable.MakeFolder(f.state); err != nil {
		return nil, err
	}

	if f.lock, err = lockState(f.state); err != nil {
		return nil, err
	}

	if known {
		err = f.resume(ctx)
	} else {
		err = f.join(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}

	if o.Passphrase != "" {
		debug.FreeOSMemory() // or Argon2id's 64 MiB would set the collector's next target
	}
	return f, nil
}

func (f *Folder) resume(ctx context.Context) (err error) {
	if f.marker, err = readState(f.state); err != nil {
		return err
	}
	if err := f.connect(ctx); err != nil && !errors.Is(err, client.ErrUnavailable) {
		return err
	}
	f.index, err = openIndex(f.state)
	return err
}

// join starts with an empty index, so the first pass deletes nothing on either side.
func (f *Folder) join(ctx context.Context) (err error) {
	if err := removeDatabases(f.state); err != nil {
		return err
	}

	if err := f.connect(ctx); err != nil {
		return err
	}

	for e, err := range f.stream.Read(ctx, client.Cursor{}, 2) { // the key entry and the next
		if err == nil {
			_, err = decodeEntry(e.Data)
		}
		if err != nil {
			return err
		}
	}

	if f.index, err = openIndex(f.state); err != nil {
		return err
	}

	f.marker = marker{Stream: f.options.Stream, Device: rand.Uint64()} //nolint:gosec // unique, not secret
	// A link in the marker's place must not be followed.
	if err := appstate.Remove(filepath.Join(f.options.Dir, markerName)); err != nil {
		return err
	}

	if err := appstate.WriteJSON(f.options.Dir, markerName, f.marker); err != nil {
		return err
	}

	return appstate.WriteJSON(f.state, markerCopy, f.marker)
}

// connect opens the stream, or reopens it if the relay's address or access key has changed.
func (f *Folder) connect(ctx context.Context) error {
	o := &f.options
	relay, err := o.Relay()
	if err != nil || f.stream != nil && relay == f.relay {
		return err
	}

	if err := f.disconnect(); err != nil {
		return err
	}

	f.relay = relay
	f.stream, err = client.Open(ctx, client.Options{
		Relay: relay, Stream: o.Stream, State: filepath.Join(f.state, streamFile),
		Passphrase: o.Passphrase, Key: o.Key, Create: o.Create, KDF: o.KDF,
	})
	return err
}

func (f *Folder) disconnect() error {
	stream := f.stream
	if stream == nil {
		return nil
	}
	f.options.Key = stream.Key()
	f.stream = nil
	return stream.Close()
}

// Key returns the stream's key, or nil if it is not known yet. It can change when
// [Status.Recovered] does. [Options.OnStatus] may call it.
func (f *Folder) Key() []byte {
	if f.stream == nil {
		return f.options.Key
	}
	return f.stream.Key()
}

// Close releases the folder.
func (f *Folder) Close() error {
	err := f.disconnect()
	if f.index != nil {
		err = errors.Join(err, f.index.Close())
	}
	return errors.Join(err, f.lock.Unlock())
}
