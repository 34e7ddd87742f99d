package foldersync

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

// recoveryFile is a key pair.
type recoveryFile struct {
	identities []age.Identity
	publicKey  string
}

func newRecoveryFile(t *testing.T) recoveryFile {
	identity, err := age.GenerateX25519Identity()
	check(t, err)
	return recoveryFile{[]age.Identity{identity}, identity.Recipient().String()}
}

// setRecipient restarts the relay with another public key for its backups.
func (w *world) setRecipient(file recoveryFile) {
	w.stop()
	w.options.Backups.Recipient = file.publicKey
	w.start(w.dir)
}

// protect makes a new recovery file the recipient, and chooses it on the computers.
func (w *world) protect(computers ...*machine) recoveryFile {
	file := newRecoveryFile(w.t)
	w.setRecipient(file)
	for _, c := range computers {
		c.choose(file)
	}
	return file
}

func (c *machine) address() client.Relay {
	address, err := c.o.Relay()
	check(c.t, err)
	return address
}

// Running and ForFolder implement [RelayFinder].
func (c *machine) Running() (client.Relay, error)         { return client.Relay{}, client.ErrUnavailable }
func (c *machine) ForFolder(string) (client.Relay, error) { return c.o.Relay() }

// remember saves the key, as "hearth sync" does.
func (c *machine) remember() {
	check(c.t, os.WriteFile(filepath.Join(c.stateDir, "key"), c.Key(), 0o600))
}

func (c *machine) choose(file recoveryFile) computer.FolderCoverage {
	c.t.Helper()
	c.remember()
	coverage, err := ChooseRecoveryKey(c.t.Context(), c.o.Data, c, file.publicKey)
	check(c.t, err)
	return coverage.Folders[0]
}

func (c *machine) wantCoverage(state computer.CoverageState, reason string) {
	c.t.Helper()
	c.remember()
	coverage, err := Coverage(c.t.Context(), c.o.Data, c)
	check(c.t, err)
	if got := coverage.Folders[0]; got.State != state || !strings.Contains(got.Reason, reason) {
		c.t.Fatalf("coverage = %+v, want %s with %q", got, state, reason)
	}
}

// syncNextDay makes the daily search for the entry due, and syncs.
func (c *machine) syncNextDay() {
	c.t.Helper()
	c.wrapping.next = c.wrapping.next.Add(-wrapInterval)
	syncAll(c)
}

func (c *machine) recoveryStream() *client.Plain {
	plain, err := client.OpenPlain(c.address(), admin.RecoveryStream)
	check(c.t, err)
	c.t.Cleanup(plain.Close)
	return plain
}

func (c *machine) wantEntries(want uint64) {
	c.t.Helper()
	head, err := c.recoveryStream().Head(c.t.Context())
	if err != nil || head.Head != want {
		c.t.Fatalf("the recovery stream has %d entries, want %d; %v", head.Head, want, err)
	}
}

// entryOf returns the plain part of the entry for the computer's folder.
func (c *machine) entryOf(file recoveryFile) recovery.Entry {
	identity, err := streamIdentity(c.t.Context(), c.address(), c.Stream())
	check(c.t, err)
	return recovery.Entry{Recipient: file.publicKey, Name: filepath.Base(c.o.Dir), Stream: c.Stream(), Identity: identity}
}

func (c *machine) appendEntry(e recovery.Entry, key []byte) {
	e, err := e.Wrap(recovery.Keys{Key: key})
	check(c.t, err)
	check(c.t, c.recoveryStream().Append(c.t.Context(), e.Encode()))
}

// wantWrapped checks the folders that a file opens. One that has ended is written as "old>new".
func (c *machine) wantWrapped(file recoveryFile, want ...string) []WrappedFolder {
	c.t.Helper()
	list, err := WrappedFolders(c.t.Context(), c.address(), file.identities)
	check(c.t, err)

	var got []string
	for _, s := range list {
		got = append(got, strings.TrimSuffix(s.Stream+">"+s.MovedTo, ">"))
	}
	if !slices.Equal(got, want) {
		c.t.Fatalf("the file opens %q, want %q", got, want)
	}
	return list
}

// newcomer returns a computer that has no secret and has not opened its folder.
func (c *machine) newcomer(s WrappedFolder) *machine {
	other := &machine{t: c.t, o: Options{Dir: c.t.TempDir(), Data: c.t.TempDir(), Relay: c.o.Relay, Wrapped: &s}}
	other.o.Computer = func() string { return "new" }
	c.t.Cleanup(other.close)
	return other
}

func (c *machine) joinWrapped(s WrappedFolder) *machine {
	c.t.Helper()
	other := c.newcomer(s)
	other.reopen()
	syncAll(other)
	return other
}

func (c *machine) post(path, mediaType string, body []byte) {
	c.t.Helper()
	req, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, c.address().URL+path, bytes.NewReader(body))
	check(c.t, err)
	req.Header.Set("Content-Type", mediaType)

	resp, err := http.DefaultClient.Do(req)
	check(c.t, err)
	check(c.t, resp.Body.Close())
	if resp.StatusCode/100 != 2 {
		c.t.Fatalf("POST %s: %s", path, resp.Status)
	}
}

// useKey makes the computer send a new access key.
func (c *machine) useKey(w *world, name string, access admin.Access) {
	key, err := w.relay.Load().Owner().AddKey(c.t.Context(), admin.KeyRequest{Name: name, Access: access})
	check(c.t, err)

	address := client.Relay{URL: c.address().URL, AccessKey: key.Secret}
	c.o.Relay = func() (client.Relay, error) { return address, nil }
}
