package eventscmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/internal/data/foldername"
	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

// errUnconfirmed means that a batch may or may not be on the relay.
var errUnconfirmed = errors.New("the relay did not confirm the write")

// appender appends batches to one stream. Each batch names the identity that open has checked, or
// demands a new stream, so no batch lands in a stream that another client creates meanwhile.
type appender struct {
	stream     entryStream
	passphrase string  // empty for plain entries
	epochFlag  *uint32 // nil for the stream's epoch
	raiseEpoch bool

	identity *protocol.Identity // nil while the stream does not exist
	epoch    uint32
	sealer   *seal.Sealer // nil for plain entries
}

// open checks that the entries cannot harm the stream's readers. It writes nothing.
func (a *appender) open(ctx context.Context) error {
	if a.epochFlag != nil {
		a.epoch = *a.epochFlag
	}
	start, err := a.stream.start(ctx)
	if err != nil || start == nil {
		return err
	}

	a.identity = &start.Identity
	a.epoch = *cmp.Or(a.epochFlag, &start.Epoch)
	switch {
	case a.epoch > start.Epoch && !a.raiseEpoch:
		return cause.WithHint(
			fmt.Errorf("stream %q is in epoch %d, and epoch %d would lock out older apps for good", a.stream.name, start.Epoch, a.epoch),
			"leave out --epoch, or add --raise-epoch",
		)
	case a.passphrase != "":
		return a.unlock(ctx, start)
	case start.encrypted():
		return cause.WithHint(
			fmt.Errorf("stream %q is encrypted, and a plain entry would stop its apps", a.stream.name),
			"add --passphrase-file, unless the stream is a synced folder, which takes no entries",
		)
	}
	return nil
}

// unlock prepares the sealer, unless the stream is or may be a folder's.
func (a *appender) unlock(ctx context.Context, start *streamStart) error {
	key, err := a.stream.unlock(ctx, a.passphrase)
	if err != nil {
		return err
	}

	for _, entry := range start.Entries[1:] {
		item, _, err := key.OpenItem(entry.Data, entry.Epoch)
		if err == nil && foldername.IsEntry(item) {
			return cause.WithHint(
				fmt.Errorf("stream %q is a synced folder, which takes no other entries", a.stream.name),
				"save a file in the folder, or choose another stream",
			)
		}
	}

	// A folder of format 1 writes no item before its first file.
	if start.Epoch == 0 && len(start.Entries) == 1 && a.epochFlag == nil {
		return cause.WithHint(
			fmt.Errorf("stream %q holds only its key, so it may be an empty synced folder", a.stream.name),
			"add --epoch 0 if the stream belongs to an app",
		)
	}

	a.useKey(key)
	return nil
}

// useKey sets the sealer. Lines can mix secrets with the text of others, so it does not compress.
func (a *appender) useKey(key *seal.Key) {
	a.sealer = &seal.Sealer{Key: key, Epoch: a.epoch}
	rand.Read(a.sealer.Device[:])
}

// append stores items as one batch, and creates a missing stream.
func (a *appender) append(ctx context.Context, items protocol.Entries) (protocol.Written, error) {
	written, err := a.tryAppend(ctx, items)
	if !a.createdMeanwhile(err) {
		return written, err
	}

	if err := a.open(ctx); err != nil {
		return protocol.Written{}, err
	}
	return a.tryAppend(ctx, items)
}

func (a *appender) tryAppend(ctx context.Context, items protocol.Entries) (protocol.Written, error) {
	switch {
	case a.passphrase == "":
		return a.send(ctx, items)
	case a.identity == nil:
		return a.createEncrypted(ctx, items)
	default:
		return a.send(ctx, a.addSealed(protocol.NewEntries(), items))
	}
}

// addSealed encrypts items and adds them to batch.
func (a *appender) addSealed(batch, items protocol.Entries) protocol.Entries {
	for item := range items.All() {
		batch = batch.Add(a.sealer.Seal(item))
	}
	return batch
}

// createEncrypted writes a key entry and the items in one batch, so that the stream never looks
// like an empty folder. It returns the positions of the items.
func (a *appender) createEncrypted(ctx context.Context, items protocol.Entries) (protocol.Written, error) {
	if warning := input.PassphraseWarning(a.passphrase); warning != "" {
		a.warn(warning)
	}

	key := seal.GenerateKey()
	a.useKey(key)
	entry := seal.NewKeyEntry(key, a.passphrase, seal.DefaultKDF, 0)

	written, err := a.send(ctx, a.addSealed(protocol.NewEntries(entry[:]), items))
	if err != nil {
		return protocol.Written{}, err
	}
	written.First++
	return written, nil
}

func (a *appender) warn(text string) { terminal.PrintWarning(a.stream.relay.Stderr, text) }

// createdMeanwhile reports whether err refuses a first batch because the stream exists by now.
func (a *appender) createdMeanwhile(err error) bool {
	if errors.Is(err, errUnconfirmed) { // this batch may have created it
		return false
	}
	return a.identity == nil && hasCode(err, protocol.OutOfPlace, protocol.EpochBehind)
}

// send posts a batch. The relay recognizes a repeated batch only if it is encrypted, so send
// repeats a plain batch only if the relay cannot have stored it.
func (a *appender) send(ctx context.Context, entries protocol.Entries) (written protocol.Written, err error) {
	batch := protocol.Batch{Epoch: a.epoch, Entries: entries, Stream: a.identity}
	if a.identity == nil {
		batch.First = new(uint64(1))
	}

	request, cancel := withGracePeriod(ctx)
	defer cancel()

	var unknown error // of an attempt that may have stored the batch
	err = a.stream.relay.Retry(ctx, func() (err error) {
		if err := ctx.Err(); err != nil {
			return err
		}

		if a.passphrase == "" { // a harmless request waits out an outage first
			if _, err := a.stream.exists(ctx); err != nil {
				return err
			}
		}

		written, err = a.stream.post(request, batch)
		if mayBeStored(err) {
			unknown = err
		}
		if unknown != nil && a.passphrase == "" {
			return errUnconfirmed
		}
		return err
	})

	switch {
	case errors.Is(err, errUnconfirmed):
		return written, fmt.Errorf("%w: %w", err, unknown)
	case err != nil && unknown != nil:
		return written, fmt.Errorf("%w: %w", errUnconfirmed, err)
	case err == nil:
		a.identity = &written.Stream
	}
	return written, err
}
