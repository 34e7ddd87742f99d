package recovery

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"unicode/utf8"

	"filippo.io/age"
	"github.com/fxamacker/cbor/v2"
)

// An entry is the magic, which ends with the format byte, and a CBOR map; see docs/design/sync.md.
const entryMagic = "hearth-recovery\x01"

const (
	// MaxFrom is the number of earlier streams that an entry can name.
	MaxFrom = 64

	// MaxStreamEntries limits how much of the stream a search for coverage reads. It fits hundreds
	// of folders on each of a dozen computers.
	MaxStreamEntries = 10_000

	// MaxStreamBytes limits that search in bytes.
	MaxStreamBytes = 32 << 20

	maxEntry     = 64 << 10 // bytes; about twice the size with a post-quantum key and MaxFrom keys
	maxRecipient = 4096     // bytes; a post-quantum key has 1,959
	maxName      = 255      // bytes; the limit of common file systems
	maxStream    = 64       // bytes; the protocol's limit
)

var errEntry = errors.New("not a recovery entry")

// Entry holds the keys of one folder, wrapped to one public key. Any writer can append one, so its
// texts are untrusted. An entry with neither Recipient nor Wrapped only says that a stream is a folder.
type Entry struct {
	Recipient string   `cbor:"1,keyasint"`           // the public key
	Name      string   `cbor:"2,keyasint"`           // of the folder's directory
	Stream    string   `cbor:"3,keyasint"`           // the folder's stream
	Identity  [16]byte `cbor:"4,keyasint"`           // of that stream
	From      []string `cbor:"5,keyasint,omitempty"` // the streams from which the folder has moved, newest first
	Wrapped   []byte   `cbor:"6,keyasint,omitempty"` // an age file; see [Entry.Wrap]
}

// Keys is the secret part of an entry.
type Keys struct {
	Key     []byte            `cbor:"2,keyasint"`           // of the folder's stream
	Earlier map[string][]byte `cbor:"3,keyasint,omitempty"` // of the streams in From, by name
}

// payload is the content of [Entry.Wrapped]. Digest keeps it from being copied into another entry.
type payload struct {
	Digest [sha256.Size]byte `cbor:"1,keyasint"`
	Keys
}

// The options are valid.
var (
	encoding, _ = cbor.CoreDetEncOptions().EncMode()
	decoding, _ = cbor.DecOptions{MaxArrayElements: MaxFrom, MaxMapPairs: MaxFrom, DupMapKey: cbor.DupMapKeyEnforcedAPF}.DecMode()
)

func marshal[T Entry | payload](value T) []byte {
	data, err := encoding.Marshal(value)
	if err != nil {
		panic(err) // these types always encode
	}
	return data
}

// Encode returns the entry as it is stored.
func (e Entry) Encode() []byte { return append([]byte(entryMagic), marshal(e)...) }

// Decode parses a stored entry. A reader skips an entry that it cannot decode.
func Decode(data []byte) (Entry, error) {
	body, ok := bytes.CutPrefix(data, []byte(entryMagic))
	if !ok || len(data) > maxEntry {
		return Entry{}, errEntry
	}

	var e Entry
	if err := decoding.Unmarshal(body, &e); err != nil {
		return Entry{}, fmt.Errorf("%w: %w", errEntry, err)
	}
	if !e.hasValidNames() || (e.Recipient == "") != (len(e.Wrapped) == 0) {
		return Entry{}, errEntry
	}
	return e, nil
}

func (e Entry) hasValidNames() bool {
	fits := func(text string, limit int) bool { return text != "" && len(text) <= limit && utf8.ValidString(text) }
	badStream := func(name string) bool { return !fits(name, maxStream) }

	streamsFit := !badStream(e.Stream) && len(e.From) <= MaxFrom && !slices.ContainsFunc(e.From, badStream)
	return streamsFit && fits(e.Name, maxName) && (e.Recipient == "" || fits(e.Recipient, maxRecipient))
}

// digest returns the hash of the plain part.
func (e Entry) digest() [sha256.Size]byte {
	e.Wrapped = nil
	return sha256.Sum256(marshal(e))
}

// Wrap returns e with keys encrypted to e.Recipient.
func (e Entry) Wrap(keys Keys) (Entry, error) {
	if !e.hasValidNames() || len(keys.Earlier) > MaxFrom {
		return Entry{}, errors.New("the folder's names do not fit a recovery entry")
	}

	recipient, err := ParseRecipient(e.Recipient)
	if err != nil {
		return Entry{}, err
	}

	var wrapped bytes.Buffer
	w, err := age.Encrypt(&wrapped, recipient)
	if err != nil {
		return Entry{}, err
	}

	if _, err := w.Write(marshal(payload{Digest: e.digest(), Keys: keys})); err != nil {
		return Entry{}, err
	}
	if err := w.Close(); err != nil {
		return Entry{}, err
	}

	e.Wrapped = wrapped.Bytes()
	return e, nil
}

// Open decrypts the keys with one of the identities. The caller must try them on the stream,
// because anyone can wrap anything.
func (e Entry) Open(identities []age.Identity) (Keys, error) {
	r, err := age.Decrypt(bytes.NewReader(e.Wrapped), identities...)
	if err != nil {
		return Keys{}, err
	}

	data, err := io.ReadAll(r)
	if err != nil {
		return Keys{}, err
	}

	var p payload
	if err := decoding.Unmarshal(data, &p); err != nil {
		return Keys{}, fmt.Errorf("%w: %w", errEntry, err)
	}
	if p.Digest != e.digest() || len(p.Key) == 0 {
		return Keys{}, errEntry
	}
	return p.Keys, nil
}
