package recovery

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"filippo.io/age"
)

func wrappedEntry(t testing.TB, e Entry, keys Keys) Entry {
	t.Helper()
	e, err := e.Wrap(keys)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestEntryOpensOnlyWholeAndWithItsKey(t *testing.T) {
	classic, _ := age.GenerateX25519Identity()
	hybrid, _ := age.GenerateHybridIdentity()
	identities := map[string]age.Identity{classic.Recipient().String(): classic, hybrid.Recipient().String(): hybrid}
	stranger, _ := age.GenerateX25519Identity()

	// The largest entry must fit the decoder's limit.
	largest := Entry{Name: strings.Repeat("n", maxName), Stream: strings.Repeat("s", maxStream), Identity: [16]byte{1}}
	keys := Keys{Key: bytes.Repeat([]byte("secret"), 40), Earlier: make(map[string][]byte)}
	for i := range MaxFrom {
		largest.From = append(largest.From, fmt.Sprintf("%064d", i))
		keys.Earlier[largest.From[i]] = keys.Key
	}

	for publicKey, identity := range identities {
		largest.Recipient = publicKey
		data := wrappedEntry(t, largest, keys).Encode()
		if bytes.Contains(data, []byte("secret")) {
			t.Fatal("the entry shows the key")
		}

		e, err := Decode(data)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := e.Open([]age.Identity{stranger, identity}); err != nil || !reflect.DeepEqual(got, keys) {
			t.Errorf("Open = %v, %v", got, err)
		}
		if _, err := e.Open([]age.Identity{stranger}); err == nil {
			t.Error("another identity opens the entry")
		}

		for field, change := range map[string]func(*Entry){
			"recipient": func(e *Entry) { e.Recipient = stranger.Recipient().String() },
			"name":      func(e *Entry) { e.Name = "Photos" },
			"stream":    func(e *Entry) { e.Stream = "copy" },
			"identity":  func(e *Entry) { e.Identity[0]++ },
			"from":      func(e *Entry) { e.From = nil },
			"wrapped":   func(e *Entry) { e.Wrapped = e.Wrapped[:len(e.Wrapped)-1] },
		} {
			forged := e
			change(&forged)
			if _, err := forged.Open([]age.Identity{identity}); err == nil {
				t.Errorf("an entry with another %s opens", field)
			}
		}
	}
}

func TestDecodeRefusesEntriesBeyondTheLimits(t *testing.T) {
	valid := Entry{Recipient: "age1", Name: "Notes", Stream: "notes", Wrapped: []byte{1}}
	if _, err := Decode(valid.Encode()); err != nil {
		t.Fatal(err)
	}

	for name, change := range map[string]func(*Entry){
		"no name":         func(e *Entry) { e.Name = "" },
		"long name":       func(e *Entry) { e.Name = strings.Repeat("n", maxName+1) },
		"invalid name":    func(e *Entry) { e.Name = "\xff" },
		"long stream":     func(e *Entry) { e.Stream = strings.Repeat("s", maxStream+1) },
		"long recipient":  func(e *Entry) { e.Recipient = strings.Repeat("a", maxRecipient+1) },
		"many moves":      func(e *Entry) { e.From = strings.Fields(strings.Repeat("a ", MaxFrom+1)) },
		"nothing wrapped": func(e *Entry) { e.Wrapped = nil },
		"no recipient":    func(e *Entry) { e.Recipient = "" },
		"too large":       func(e *Entry) { e.Wrapped = make([]byte, maxEntry) },
	} {
		e := valid
		change(&e)
		if _, err := Decode(e.Encode()); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func FuzzDecodeEntry(f *testing.F) {
	identity, _ := age.GenerateX25519Identity()
	keys := Keys{Key: []byte("key")}
	seed := wrappedEntry(f, Entry{Recipient: identity.Recipient().String(), Name: "Notes", Stream: "notes--2", From: []string{"notes"}}, keys)
	f.Add(seed.Encode())
	f.Add([]byte(entryMagic + "\xa1\x05\x9f"))
	f.Add([]byte("hearth-recovery\x02\xa0"))

	f.Fuzz(func(t *testing.T, data []byte) {
		e, err := Decode(data)
		if err != nil {
			return
		}

		again, err := Decode(e.Encode())
		if err != nil || !bytes.Equal(again.Encode(), e.Encode()) {
			t.Fatalf("%+v does not survive encoding: %v", e, err)
		}
		if got, err := e.Open([]age.Identity{identity}); err == nil && (e.digest() != seed.digest() || !reflect.DeepEqual(got, keys)) {
			t.Fatalf("the changed entry %+v opens", e)
		}
	})
}
