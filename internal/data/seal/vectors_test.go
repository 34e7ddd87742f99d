package seal

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"testing"
)

// vectors is the content of docs/entry-vectors.json, which docs/protocol/entries.md describes.
type vectors struct {
	Passphrase, Key, Device string

	KeyEntries    []vector `json:"key_entries"`
	Items, Pieces []vector
}

type vector struct {
	Name, Entry, Piece, Label, Data, Error string
	Epoch, Generation                      uint32
	Repeat                                 int
}

func readVectors(t *testing.T) (vectors, *Key) {
	text, err := os.ReadFile("../../../docs/entry-vectors.json")
	if err != nil {
		t.Fatal(err)
	}

	var all vectors
	err = json.Unmarshal(text, &all)
	if err != nil || min(len(all.KeyEntries), len(all.Items), len(all.Pieces)) == 0 {
		t.Fatalf("a list of vectors is missing: %v", err)
	}
	return all, NewKey([KeySize]byte(unhex(t, all.Key)))
}

// check compares the result of opening an item or piece with the expected one.
func (v vector) check(t *testing.T, data []byte, err error) {
	t.Helper()
	var failure string
	if errors.Is(err, ErrForeign) {
		failure = "foreign"
	} else if err != nil {
		failure = "corrupt"
	}

	want := bytes.Repeat(unhex(t, v.Data), max(v.Repeat, 1))
	if failure != v.Error || err == nil && !bytes.Equal(data, want) {
		t.Errorf("%s: got %.20q, %v; want %.20q, error %q", v.Name, data, err, want, v.Error)
	}
}

// join returns the key and generation of an entry, or the name of the step that fails.
func join(data []byte, passphrase string) (k *Key, generation uint32, failure string) {
	e, err := ParseKeyEntry(data)
	if err != nil {
		return nil, 0, "format"
	}

	k = e.Unlock(passphrase)
	if k == nil {
		return nil, 0, "passphrase"
	}

	generation, err = e.Generation(k)
	if err != nil {
		return nil, 0, "proof"
	}
	return k, generation, ""
}

func TestKeyEntryVectors(t *testing.T) {
	all, want := readVectors(t)
	for _, v := range all.KeyEntries {
		k, generation, failure := join(unhex(t, v.Entry), all.Passphrase)
		if failure != v.Error || generation != v.Generation {
			t.Errorf("%s: generation %d, error %q; want %d, %q", v.Name, generation, failure, v.Generation, v.Error)
		}
		if k != nil && k.secret != want.secret {
			t.Errorf("%s: key %x", v.Name, k.secret)
		}
	}
}

func TestItemVectors(t *testing.T) {
	all, k := readVectors(t)
	for _, v := range all.Items {
		item, device, err := k.OpenItem(unhex(t, v.Entry), v.Epoch)
		v.check(t, item, err)
		if err == nil && device != Device(unhex(t, all.Device)) {
			t.Errorf("%s: device %x", v.Name, device)
		}
	}
}

func TestPieceVectors(t *testing.T) {
	all, k := readVectors(t)
	for _, v := range all.Pieces {
		data, err := k.OpenPiece(unhex(t, v.Piece), unhex(t, v.Label))
		v.check(t, data, err)
	}
}
