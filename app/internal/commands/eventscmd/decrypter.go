package eventscmd

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

// decrypter decrypts the entries that a follower receives.
type decrypter struct {
	stream     entryStream
	passphrase string
	key        *seal.Key // nil until the stream exists, and after its history has changed
}

func newDecrypter(relay *attach.Client, stream, passphraseFile string) (*decrypter, error) {
	name, err := protocol.ParseName(stream)
	if err != nil {
		return nil, err
	}

	passphrase, err := terminal.ReadSecret(passphraseFile)
	if err != nil {
		return nil, err
	}
	return &decrypter{stream: entryStream{relay: relay, name: name}, passphrase: passphrase}, nil
}

// reset forgets the key, because the name may now belong to another stream.
func (d *decrypter) reset() { d.key = nil }

// unlock gets the key, if it is missing and the stream exists.
func (d *decrypter) unlock(ctx context.Context) error {
	if d.key != nil {
		return nil
	}

	exists, err := d.stream.exists(ctx)
	if err != nil || !exists {
		return err
	}
	d.key, err = d.stream.unlock(ctx, d.passphrase)
	return err
}

// decrypt returns an event frame with the item in place of the entry. It returns nil for a key
// entry, and for an entry that does not open, which it reports.
func (d *decrypter) decrypt(ctx context.Context, text []byte) ([]byte, error) {
	if err := d.unlock(ctx); err != nil {
		return nil, err
	}
	if d.key == nil {
		return nil, fmt.Errorf("stream %q disappeared before it was unlocked", d.stream.name)
	}

	var envelope struct {
		Seq   uint64 `json:"seq"`
		Event struct {
			Epoch uint32 `json:"epoch"`
			Data  []byte `json:"data"`
		} `json:"event"`
	}
	if err := json.Unmarshal(text, &envelope); err != nil {
		return nil, fmt.Errorf("invalid frame from the relay: %w", err)
	}
	entry := envelope.Event
	if _, err := seal.ParseKeyEntry(entry.Data); err == nil {
		return nil, nil
	}

	stored := base64.StdEncoding.AppendEncode(nil, entry.Data) // OpenItem overwrites the data
	item, _, err := d.key.OpenItem(entry.Data, entry.Epoch)
	if err != nil {
		fmt.Fprintf(d.stream.relay.Stderr, "hearth: skipping entry %d: %s\n", envelope.Seq, cause.Text(err))
		return nil, nil
	}
	return bytes.Replace(text, stored, base64.StdEncoding.AppendEncode(nil, item), 1), nil
}
