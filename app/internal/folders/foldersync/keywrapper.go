package foldersync

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/data/appstate"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

const (
	wrappedFile = "sealed.json" // in the state directory

	// A sync looks for its entry every wrapInterval. It does so sooner after a veto or an outage,
	// which cost the relay little and leave no refusal.
	wrapInterval = 24 * time.Hour
	wrapRetry    = 10 * time.Minute

	// wrapTimeout limits how long a search for the entry can delay a pass.
	wrapTimeout = time.Minute
)

var (
	errVeto     = errors.New("the relay does not encrypt its backups to the key that was chosen on this computer")
	errReadOnly = errors.New("this computer may only read; choose the recovery file on a computer that may write to the folder")
	errReserved = fmt.Errorf("the name %q is reserved for the recovery file; choose another name for the stream", admin.RecoveryStream)
	errUnusable = cause.WithHint(fmt.Errorf("the stream %q holds other data", admin.RecoveryStream),
		fmt.Sprintf(`on the relay's computer, run "hearth erase %[1]s" and then "hearth erase %[1]s --release"`, admin.RecoveryStream))
)

// wrapState is what a computer remembers of its last attempt to wrap a folder's key. Without the
// secret key, only the hash distinguishes its own entry from a forged one.
type wrapState struct {
	Entry   hash `json:"entry"`
	Earlier int  `json:"earlier"` // the number of earlier keys in that entry

	Recipient string `json:"recipient,omitempty"` // the recipient of a failed attempt
	Failure   string `json:"failure,omitempty"`
}

func readWrapState(state string) wrapState {
	return appstate.ReadOptional[wrapState](state, wrappedFile, nil) // a loss only repeats the entry
}

// relayRecipient returns the public key of the relay's backups, or "" if it names none.
func relayRecipient(ctx context.Context, relay client.Relay) (string, error) {
	answer, err := askRecovery(ctx, relay, admin.RecoveryStream)
	if err != nil {
		return "", err
	}

	recipient, _ := recovery.CleanPublicKey(answer.Recipient) // an invalid key counts as none
	return recipient, nil
}

func askRecovery(ctx context.Context, relay client.Relay, stream string) (protocol.Recovery, error) {
	plain, err := client.OpenPlain(relay, stream)
	if err != nil {
		return protocol.Recovery{}, err
	}
	defer plain.Close()
	return plain.Recovery(ctx)
}

// streamIdentity returns the identity of a stream, or [client.ErrNotFound].
func streamIdentity(ctx context.Context, relay client.Relay, stream string) (protocol.Identity, error) {
	plain, err := client.OpenPlain(relay, stream)
	if err != nil {
		return protocol.Identity{}, err
	}
	defer plain.Close()

	head, err := plain.Head(ctx)
	if head.ID == nil {
		return protocol.Identity{}, cmp.Or(err, client.ErrNotFound)
	}
	return *head.ID, nil
}

// keyWrapper wraps the key of one folder. It needs no lock, so it works beside a sync.
type keyWrapper struct {
	data, state string
	dir         string // "" if unknown
	stream      string
	relay       client.Relay
}

// wrap appends the folder's entry for a public key, unless the relay has this computer's.
func (s keyWrapper) wrap(ctx context.Context, key []byte, publicKey string) error {
	e, keys, err := s.describe(ctx, key, publicKey)
	if err != nil {
		return err
	}

	before := readWrapState(s.state)
	after := wrapState{Entry: before.Entry, Earlier: before.Earlier}
	err = s.appendMissing(ctx, e, keys, &after)
	if err != nil && !errors.Is(err, client.ErrUnavailable) && ctx.Err() == nil {
		after.Recipient = publicKey
		after.Failure = explainWrapFailure(err)
	}

	if after == before {
		return err
	}
	return errors.Join(err, appstate.WriteJSON(s.state, wrappedFile, after))
}

// describe returns the two parts of the folder's entry. It tries key on the stream.
func (s keyWrapper) describe(ctx context.Context, key []byte, publicKey string) (e recovery.Entry, keys recovery.Keys, err error) {
	e = recovery.Entry{Recipient: publicKey, Name: s.name(), Stream: s.stream}
	if e.Identity, err = streamIdentity(ctx, s.relay, s.stream); err != nil {
		return e, keys, err
	}

	stream, err := openWithKey(ctx, s.relay, s.stream, key)
	if err != nil {
		return e, keys, err
	}
	defer stream.Close()

	first, err := firstEntry(ctx, stream)
	if err != nil {
		return e, keys, err
	}
	start := cmp.Or(first.Start, new(start))

	lost, err := addLost(s.data, start.Lost)
	if err != nil {
		return e, keys, err
	}
	if slices.Contains(lost, keyHash(publicKey)) {
		return e, keys, errLostFile
	}

	// The start entry has the other earlier keys.
	earlier, err := savedKeys(s.state, s.stream, stream)
	if err != nil {
		return e, keys, err
	}

	e.From = start.From[:min(len(start.From), recovery.MaxFrom)]
	maps.DeleteFunc(earlier, func(name string, _ []byte) bool { return first.Keys[name] != nil || !slices.Contains(e.From, name) })
	return e, recovery.Keys{Key: stream.Key(), Earlier: earlier}, nil
}

func (s keyWrapper) name() string {
	if s.dir == "" {
		return s.stream
	}
	return escape.Truncate(strings.ToValidUTF8(filepath.Base(s.dir), "_"), maxName)
}

func openWithKey(ctx context.Context, relay client.Relay, stream string, key []byte) (*client.Stream, error) {
	return client.Open(ctx, Options{Key: key}.clientOptions(relay, stream, nil))
}

// appendMissing wraps and appends e unless the relay has an equal entry with the hash in own,
// which it updates.
func (s keyWrapper) appendMissing(ctx context.Context, e recovery.Entry, keys recovery.Keys, own *wrapState) error {
	plain, err := client.OpenPlain(s.relay, admin.RecoveryStream)
	if err != nil {
		return err
	}
	defer plain.Close()

	found := false
	err = scanEntries(ctx, plain, func(other recovery.Entry) {
		current := coveredBy(other) == coveredBy(e) && own.Earlier >= len(keys.Earlier)
		found = found || current && sha256.Sum256(other.Encode()) == own.Entry
	})
	if found {
		return nil
	}
	if err != nil {
		return err
	}

	// A sync with a read key must not add a refusal to the relay's list each time.
	answer, err := plain.Recovery(ctx)
	if err != nil {
		return err
	}
	if answer.ReadOnly {
		return errReadOnly
	}

	if e, err = e.Wrap(keys); err != nil {
		return err
	}
	data := e.Encode()

	// The hash is saved first, or a full disk would add an entry with each attempt.
	*own = wrapState{Entry: sha256.Sum256(data), Earlier: len(keys.Earlier)}
	if err := appstate.WriteJSON(s.state, wrappedFile, own); err != nil {
		return err
	}
	return plain.Append(ctx, data)
}

// announce appends an entry without a key, unless one names the folder. It waits until the relay
// has a recovery file.
func (s keyWrapper) announce(ctx context.Context) error {
	plain, err := client.OpenPlain(s.relay, admin.RecoveryStream)
	if err != nil {
		return err
	}
	defer plain.Close()

	answer, err := plain.Recovery(ctx)
	switch {
	case err != nil:
		return err
	case answer.ReadOnly:
		return errReadOnly
	case answer.Recipient == "":
		return errVeto
	}

	e := recovery.Entry{Name: foldername.Display(s.stream), Stream: s.stream} // the user has not agreed to reveal more
	if e.Identity, err = streamIdentity(ctx, s.relay, s.stream); err != nil {
		return err
	}

	found := false
	err = scanEntries(ctx, plain, func(other recovery.Entry) {
		found = found || other.Stream == e.Stream && other.Identity == e.Identity
	})
	if found || err != nil {
		return err
	}
	return plain.Append(ctx, e.Encode())
}

// scanEntries visits the entries of the recovery stream that decode. It returns errUnusable for a
// stream that another app encrypts, and at the limits.
func scanEntries(ctx context.Context, plain *client.Plain, visit func(recovery.Entry)) error {
	head, err := plain.Head(ctx)
	if err != nil || head.ID == nil {
		return err
	}

	size := 0
	for stored, err := range plain.Entries(ctx, recovery.MaxStreamEntries) {
		if err != nil {
			return err
		}
		if stored.Cursor.Seq == 1 && protocol.Sealed(stored.Data) { // an entry would break that app
			return errUnusable
		}

		if e, err := recovery.Decode(stored.Data); err == nil {
			visit(e)
		}

		size += len(stored.Data)
		if size >= recovery.MaxStreamBytes || stored.Cursor.Seq >= recovery.MaxStreamEntries {
			return errUnusable
		}
	}
	return nil
}

// explainWrapFailure says why the relay has not taken an entry.
func explainWrapFailure(err error) string {
	switch {
	case errors.Is(err, client.ErrWrongKind):
		return cause.Text(errUnusable)
	case errors.Is(err, client.ErrForbidden):
		return fmt.Sprintf(`the relay refuses the stream %[1]q; if it was erased, run "hearth erase %[1]s --release" on the relay's computer`, admin.RecoveryStream)
	}
	return cause.Text(err)
}
