package client

import (
	"bytes"
	"testing"
)

func TestCreationRace(t *testing.T) {
	f := newFixture(t)
	winner := make(chan error, 1)
	f.beforeNextAppend(func() { winner <- tryOpen(t, f.options("p")) })
	loser := open(t, f.options("p"))
	check(t, <-winner)
	send(t, loser, "item")
	if e := receive(t, open(t, f.options("p")), "item")[0]; e.Cursor.Seq != 3 {
		t.Errorf("position %d, want 3, after two key entries", e.Cursor.Seq)
	}
}

func TestChangePassphrase(t *testing.T) {
	f := newFixture(t)
	a := open(t, f.options("first"))
	awake, asleep := f.withKey(a), f.withKey(a)
	check(t, tryOpen(t, asleep))
	b := open(t, awake)
	send(t, a, "item")
	wantMessage(t, a.ChangePassphrase(t.Context(), ""), "empty")
	check(t, a.ChangePassphrase(t.Context(), "second"))
	check(t, a.ChangePassphrase(t.Context(), "third"))
	expect(t, b.Pull(t.Context()), nil, "item")
	check(t, b.Close())

	receive(t, open(t, f.options("third")), "item")
	wantError(t, tryOpen(t, f.options("wrong")), ErrWrongPassphrase)
	asleep.Key, asleep.Passphrase = nil, "third"
	check(t, tryOpen(t, asleep))

	check(t, tryOpen(t, awake)) // the stored key outlives the passphrase
	awake.Key, awake.Passphrase = nil, "second"
	wantError(t, tryOpen(t, awake), ErrWrongPassphrase)
	f.inject(offline)
	awake.Passphrase = "third"
	check(t, tryOpen(t, awake))
}

func TestChangePassphraseRace(t *testing.T) {
	f := newFixture(t)
	a := open(t, f.options("p"))
	b := open(t, f.withKey(a))
	winner := make(chan error, 1)
	f.beforeNextAppend(func() { winner <- a.ChangePassphrase(t.Context(), "a") })
	wantMessage(t, b.ChangePassphrase(t.Context(), "b"), "at the same time")
	check(t, <-winner)
	receive(t, a)
	if !bytes.Equal(a.Key(), b.Key()) {
		t.Error("the devices have different key entries")
	}
}

func TestKeyRepairsDamagedState(t *testing.T) {
	f := newFixture(t)
	o := f.options("passphrase")
	s := open(t, o)
	withKey := o
	withKey.Passphrase = ""
	withKey.Key = s.Key()

	const inSalt, inKeyID = 25, 40
	for _, offset := range []int{inSalt, inKeyID, len(s.storedRecord.KeyEntry) - 1} {
		damaged := s.storedRecord
		damaged.KeyEntry[offset] ^= 1
		check(t, s.save(damaged))
		check(t, s.Close())

		check(t, open(t, withKey).Close())
		s = open(t, o)
	}
}
