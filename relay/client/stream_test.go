package client

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"
)

func TestInvalidOptions(t *testing.T) {
	f := newFixture(t)
	used := f.options("p")
	used.Stream = "other"
	check(t, tryOpen(t, used))
	f.relay.Load().Append(t, "plain", 0, []byte("text"))
	for want, change := range map[string]func(*Options){
		"is required":           func(o *Options) { o.Passphrase = "" },
		"My Notes":              func(o *Options) { o.Stream = "My Notes" },
		"truncated":             func(o *Options) { o.Key = make([]byte, 31) },
		"corrupt":               func(o *Options) { o.Key = make([]byte, 204) },
		"requires a passphrase": func(o *Options) { o.Key, o.Passphrase = make([]byte, 32), "" },
		"Argon2id":              func(o *Options) { o.KDF.Passes = 1 },
		"invalid relay URL":     func(o *Options) { o.Relay.URL = strings.TrimPrefix(f.url, "http://") },
		"invalid access key":    func(o *Options) { o.Relay.AccessKey = "a\nb" },
		"an https URL":          func(o *Options) { o.Relay.ID = strings.Repeat("a", 64) },
		"one file per stream":   func(o *Options) { o.State = used.State },
		"another kind of app":   func(o *Options) { o.Stream = "plain" },
	} {
		o := f.options("p")
		change(&o)
		wantMessage(t, tryOpen(t, o), want)
	}
	o := f.options("p")
	o.Create = false
	wantError(t, tryOpen(t, o), ErrNotFound)
}

func TestReopenOffline(t *testing.T) {
	f := newFixture(t)
	o := f.options("p")
	s := open(t, o)
	wantError(t, tryOpen(t, o), ErrInUse)
	send(t, s, "old")
	receive(t, s, "old")
	f.inject(offline)
	check(t, s.Push([]byte("a private note")))
	wantError(t, s.Flush(t.Context()), ErrUnavailable)
	check(t, s.Close())
	wantError(t, s.Push(nil), fs.ErrClosed)

	file, err := os.ReadFile(o.State)
	if err != nil || bytes.Contains(file, []byte("private")) || bytes.Contains(file, s.Key()[:32]) {
		t.Errorf("the state file is unreadable (%v) or contains a secret", err)
	}
	wrong := o
	wrong.Passphrase = "q"
	wantError(t, tryOpen(t, wrong), ErrWrongPassphrase)
	s = open(t, o)
	f.heal()
	check(t, s.Flush(t.Context()))
	if !receive(t, s, "a private note")[0].Own {
		t.Error("the device ID changed")
	}
}

func TestResetAfterRestore(t *testing.T) {
	for _, pulled := range []bool{true, false} {
		t.Run(fmt.Sprint("pulled=", pulled), func(t *testing.T) {
			f := newFixture(t)
			a := open(t, f.options("p"))
			b := open(t, f.withKey(a))
			send(t, a, "kept")
			restore := f.backUp()
			send(t, a, "lost")
			if pulled {
				receive(t, a, "kept", "lost")
			}
			check(t, a.ChangePassphrase(t.Context(), "new"))
			restore()
			expect(t, a.Pull(t.Context()), ErrAhead)
			send(t, b, "other")
			expect(t, a.Pull(t.Context()), ErrDiverged)

			check(t, a.Push([]byte("dropped")))
			check(t, a.ResetAndDiscard(t.Context()))
			wantQueued(t, a, 0)
			receive(t, a, "kept", "other")
			check(t, tryOpen(t, f.options("new")))
		})
	}
}

func TestResetAfterWipe(t *testing.T) {
	f := newFixture(t)
	a := open(t, f.options("p"))
	b := open(t, f.withKey(a))
	send(t, a, "lost")
	stale := receive(t, b, "lost")[0].Cursor

	f.wipe()
	check(t, b.Push([]byte("queued")))
	wantError(t, b.Flush(t.Context()), ErrNotFound)
	expect(t, b.Pull(t.Context()), ErrNotFound)
	check(t, b.Reset(t.Context()))
	wantError(t, b.Ack(stale), ErrReplaced)
	send(t, b, "again")
	expect(t, a.Pull(t.Context()), ErrReplaced)
	check(t, a.Reset(t.Context()))
	receive(t, a, "again", "queued")

	// The key alone recreates the stream with its passphrase.
	f.wipe()
	send(t, open(t, f.withKey(b)), "from the key")
	receive(t, open(t, f.options("p")), "from the key")

	// Joining a stream with another key needs the passphrase.
	f.wipe()
	send(t, open(t, f.options("p")), "new key")
	check(t, b.Push(nil))
	wantError(t, b.Reset(t.Context()), ErrWrongPassphrase)
	wantQueued(t, b, 1)
	check(t, a.Reset(t.Context()))
	receive(t, a, "new key")
}
