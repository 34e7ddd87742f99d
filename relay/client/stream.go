package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"hearth/internal/connect/throttle"
	"hearth/internal/data/seal"
	"hearth/relay/client/internal/state"
)

// Options configures [Open]. It needs Stream, and Passphrase or Key.
type Options struct {
	Relay  Relay
	Stream string // name

	// State is the path of the file for this stream's cursor and queue. It is created if
	// needed. If State is empty, both are kept in memory and lost on Close.
	//
	// The file is a SQLite database with mode 0600. It also holds the device's ID, but neither
	// the stream key nor plaintext. Use one file per stream, account and device, and never copy it.
	// Open refuses a file from a newer version of this package. It also refuses a file that has
	// been emptied, which it recognizes by the ".lock" file beside it. Deleting the state file
	// starts over, without its unsent items.
	//
	// The file also holds a hash of the access key and Space. After either has changed, the earlier
	// unsent items stay hidden and unsent until the relay confirms that it has the file's stream
	// for the new key. Open waits 3 s for that, and Pull, Flush and Sync ask again and return the
	// reason: [ErrNotFound] or [ErrReplaced] for another account or a wiped relay, or the failure of
	// the request. Open returns that reason only if the passphrase and Key do not open the file.
	//
	// While the relay has not answered, or refuses the key, Push fails too. After ErrNotFound or ErrReplaced,
	// it stores the items apart, for the new key alone. They join the queue after a confirmation or a Reset with that key.
	State string

	// Passphrase is used byte for byte, without trimming or Unicode normalization.
	Passphrase string

	// Key is the result of [Stream.Key], or its first 32 bytes. It is tried before Passphrase.
	Key []byte

	// Create creates a missing stream, with a complete Key if given, or else with a new key
	// and Passphrase. Without Create, Open returns [ErrNotFound].
	Create bool

	// Exclusive, with Create, declares that a stream without a state is new. Open then does not
	// look for it first, which the relay would list as a refusal, and returns [ErrOutOfPlace] if it exists.
	Exclusive bool

	// Initial holds the first items of a stream that Open or [Stream.Reset] creates. They are
	// written together with the key, so every device finds them.
	Initial [][]byte

	// FixedPassphrase declares that the app never calls [Stream.ChangePassphrase]. A wrong
	// passphrase is then refused without searching the stream for a newer one. That search
	// downloads the whole stream.
	FixedPassphrase bool

	// Epoch is the version of the app's item format. Writing in a higher epoch makes devices
	// with a lower one stop with [ErrNewerEpoch]. An epoch cannot be taken back, even while
	// its items are still queued.
	Epoch uint32

	// Upgrade converts an item that an earlier version of the app has queued, from the format of
	// epoch to that of Epoch. It is called only after the relay has refused the item for its epoch.
	// An error, or a result above [MaxItem], stops sending and keeps the queue. Upgrade may be
	// called again for the same item, and must not use the Stream.
	//
	// The item may be several versions old. Upgrade cannot drop it, so convert an obsolete item
	// to one that the app ignores. Each queued Push of the old version costs one refused request.
	Upgrade func(epoch uint32, item []byte) ([]byte, error)

	// SkipForeign keeps a writer without the key from ending the stream. Entries that fail
	// authentication are delivered with [Entry.Foreign] set, and items are written in the
	// stream's epoch if that is higher than Epoch. [ErrNewerEpoch] then never occurs, so the
	// items must carry their own version. It requires FixedPassphrase.
	//
	// Key entries after the first are foreign too. Acknowledge a foreign entry like any other.
	// Upgrade should use the item's own version, because its epoch may be the stream's. A copy
	// of a real entry still authenticates, so applying an item again must always be harmless.
	SkipForeign bool

	// KDF applies to new passphrases. The default is 64 MiB, 3 passes and 4 lanes.
	KDF KDF

	// DisableCompression keeps an entry's size independent of its content. Set it if an item
	// can mix secrets with text that an attacker chooses.
	DisableCompression bool

	// UseReserve lets [Stream.PutBlob] use the space that the relay keeps free on its disk. It
	// is for a clean-up that frees more than it stores, and has no effect without the owner token.
	UseReserve bool

	// Space, if set, selects the relay's space. It is for the owner token, which belongs to none.
	Space string

	// UserAgent, if set, is the User-Agent header of the requests.
	UserAgent string

	// OnRetry, if set, is called by [Stream.Sync] before each backoff, and with nil once it
	// has caught up again. Test its error for [ErrWrongRelay], which may need the user.
	OnRetry func(error)
}

// KDF holds the Argon2id parameters that protect a passphrase.
type KDF struct {
	MemoryKiB uint32 // 19 MiB to 1 GiB
	Passes    uint32 // 2 to 16
	Lanes     uint32 // 1 to 16
}

// Stream is one device's access to a stream. It is safe for concurrent use, and its methods
// may be called while iterating.
type Stream struct {
	options    Options
	remote     *remote
	state      *state.File
	pushed     chan struct{}       // wakes Sync
	writing    *semaphore.Weighted // serializes appends; guards options.Passphrase
	writeEpoch atomic.Uint32

	// See [Stream.reportProgress].
	reportedEpoch atomic.Uint32
	lastReadFrom  atomic.Uint64

	mu           sync.Mutex
	key          streamKey
	storedRecord state.Record
	unconfirmed  error // why Push refuses items; see [Stream.checkAccess]
}

// Open opens a stream. It works offline once the state file knows the stream. The caller
// must close the stream.
func Open(ctx context.Context, o Options) (*Stream, error) {
	if o.Passphrase == "" && len(o.Key) == 0 {
		return nil, errors.New("a passphrase or stream key is required")
	}

	if o.SkipForeign && !o.FixedPassphrase {
		return nil, errors.New("the option SkipForeign requires FixedPassphrase")
	}

	o.KDF = cmp.Or(o.KDF, KDF(seal.DefaultKDF))
	if err := seal.KDF(o.KDF).Validate(); err != nil {
		return nil, err
	}

	if !userAgent().MatchString(o.UserAgent) {
		return nil, errors.New("invalid user agent: want at most 200 printable ASCII characters")
	}

	given, err := parseKey(o.Key)
	if err != nil {
		return nil, err
	}

	s := &Stream{options: o, pushed: make(chan struct{}, 1), writing: semaphore.NewWeighted(1)}
	s.writeEpoch.Store(o.Epoch)
	if s.remote, err = newRemote(o.Relay, o.Stream); err != nil {
		return nil, err
	}
	s.remote.userAgent = o.UserAgent
	s.remote.space = o.Space
	s.remote.limiter = throttle.FromContext(ctx)

	if s.state, err = state.Open(o.State); err != nil {
		s.remote.close()
		return nil, err
	}

	if err := s.load(ctx, given); err != nil {
		_ = s.Close() // the first error is the cause
		return nil, err
	}
	return s, nil
}

// load sets the record and the key, from the state file or else from the relay.
func (s *Stream) load(ctx context.Context, given streamKey) (err error) {
	var known bool
	if s.storedRecord, known, err = s.state.Load(s.options.Stream); err != nil {
		return err
	}

	if !known {
		s.storedRecord.Name = s.options.Stream
		rand.Read(s.storedRecord.Device[:])
		k, cursor, err := s.join(ctx, given, s.options.Create, s.options.Exclusive)
		if err != nil {
			return err
		}
		return s.startOver(k, cursor, discardQueue)
	}

	// A refused file still opens, so that Reset can upload its queue after a wipe.
	refusal := s.checkAccessAtOpen(ctx)
	if ctx.Err() != nil && refusal != nil {
		return ctx.Err()
	}

	k, err := s.unlock(ctx, given, given.repair(s.storedRecord.KeyEntry), s.storedRecord.Cursor)
	switch {
	case err == nil:
		return s.setKey(k)
	case ctx.Err() != nil:
		return ctx.Err()
	case refusal != nil: // the passphrase may be right for the caller's own account
		return refusal
	default: // the stored key entry did not match, and the relay offered no other
		return ErrWrongPassphrase
	}
}

// save stores r. The caller must hold s.mu.
func (s *Stream) save(r state.Record) error {
	if err := s.state.Save(r); err != nil {
		return err
	}
	s.storedRecord = r
	return nil
}

func (s *Stream) snapshot() (streamKey, state.Record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.key, s.storedRecord
}

// Close ends running calls and unlocks the state file. It does not flush the queue.
func (s *Stream) Close() error {
	s.remote.close()
	return s.state.Close()
}
