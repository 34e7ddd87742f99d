package foldermanager

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/server"
	"hearth/internal/connect/pairing"
	"hearth/internal/data/appstate"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// waitUntil waits for a condition that the survey brings about.
func (f *fixture) waitUntil(done func() bool) {
	f.t.Helper()
	deadline := time.Now().Add(2 * apptest.Timeout) // unrelated changes signal too
	for f.Joinable(); !done() && !f.t.Failed(); f.Joinable() {
		if time.Now().After(deadline) {
			f.t.Fatalf("timed out with the details %+v", f.listed(f.dir))
		}
		apptest.WantSignal(f.t, f.Changed())
	}
}

func (f *fixture) wantJoinable(want ...string) {
	f.t.Helper()
	_, err := f.listStreams(f.t.Context())
	check(f.t, err)

	var got []string
	for _, folder := range f.Joinable() {
		got = append(got, folder.Name+"="+folder.Stream)
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("joinable = %q, want %q", got, want)
	}
}

func TestJoinFromTheList(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.another()
	if other.JoinableKnown() {
		t.Error("the list is known before anyone has asked for it")
	}
	other.waitUntil(func() bool { return len(other.Joinable()) == 1 && other.JoinableKnown() })
	listed := other.Joinable()[0]

	twin := filepath.Join(t.TempDir(), "Notes")
	if p, err := other.Preview(t.Context(), twin); p.Existing != "notes" || p.Stream != "notes-2" || err != nil {
		t.Errorf("preview = %+v, %v", p, err)
	}

	check(t, other.Add(t.Context(), computer.FolderRequest{Dir: other.dir, Stream: listed.Stream, Passphrase: passphrase, Join: true}))
	other.wantJoinable()
	other.waitUntil(func() bool { return other.listed(other.dir).Size == 3 })
	if d := other.listed(other.dir); d.Current != listed.Size || d.Earlier != 0 || d.Changed.IsZero() || d.Unlisted {
		t.Errorf("summary = %+v; the relay stores %d bytes", d.FolderSummary, listed.Size)
	}

	check(t, os.Remove(f.file))
	other.waitUntil(func() bool { return other.listed(other.dir).Earlier == listed.Size })
	if refusals, err := f.server.Refusals(t.Context()); len(refusals) > 0 || err != nil {
		t.Errorf("refusals = %+v, %v", refusals, err)
	}
}

func TestUnlistedNameIsNotReused(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	app, err := client.Open(t.Context(), client.Options{Relay: f.relay(), Stream: "recipes", Passphrase: passphrase, Create: true, Epoch: 3, KDF: f.kdf})
	check(t, err)
	check(t, app.Close())

	r := computer.FolderRequest{Dir: filepath.Join(t.TempDir(), "Recipes"), Passphrase: passphrase}
	if err := f.Add(t.Context(), r); !errors.Is(err, errTaken) {
		t.Fatalf("got %v, want errTaken", err)
	}
	check(t, f.Add(t.Context(), r))
	if got := f.List()[1].Stream; got != "recipes-2" {
		t.Errorf("stream = %q", got)
	}
}

func TestMovedFolderIsListedOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.another()
	f.moveTo("", "second passphrase")
	f.moveTo("", "third passphrase")
	f.wantJoinable()
	other.wantJoinable("Notes=notes--3")

	f.moveTo("any-name", "fourth passphrase")
	f.waitUntil(func() bool { return len(f.listed(f.dir).Former) == 3 })
	f.wantJoinable()
}

// A survey can meet the empty index of a moved folder, whose new stream then reaches the old position.
func TestSummaryIsOutdatedAtSamePositionOfNewStream(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	moved := f.newFolder(savedFolder{Dir: t.TempDir(), Stream: "moved", Paused: true})
	moved.report(foldersync.Status{Position: 7})

	f.Manager.restart(moved, request{})
	moved.measure()
	moved.report(foldersync.Status{Position: 7})
	if moved.measured.Load() {
		t.Error("the summary of the empty index counts as current")
	}
}

func TestVersionsFollowTheRelaysName(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	_, err := f.server.Change(t.Context(), admin.Change{Name: new("Küche")})
	check(t, err)
	check(t, os.WriteFile(f.file, []byte("four"), 0o600))
	f.waitUntil(func() bool { return f.listed(f.dir).Size == 4 })
	if got := f.listed(f.dir).Computer; got != "Küche" {
		t.Errorf("computer = %q", got)
	}
}

func TestMassChangeShowsWhileUploadsAreRefused(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))
	s := foldersync.Status{Phase: foldersync.Retrying, Err: client.ErrQuota, MassChanges: []computer.MassChange{{Deleted: 60}}}
	for want, downloaded := range []bool{false, true} {
		s.Downloaded = downloaded
		f.folders[0].report(s)
		if got := f.listed(f.dir).MassChanges; len(got) != want {
			t.Errorf("downloaded = %v: got %v", downloaded, got)
		}
	}
}

func TestNames(t *testing.T) {
	for name, want := range map[string]string{
		"Documents": "Documents", "My Photos (old)": "My photos old", "Bücher": "Bücher", "фото 2024": "Фото 2024", "家族の写真": "家族の写真",
		".config": "Config", "a--2": "A 2", "🙂": "Folder", "v1.2": "V1.2", strings.Repeat("x", 200): "X" + strings.Repeat("x", foldername.MaxBase-1),
	} {
		stream := streamName(name, 1)
		moved := nextGeneration(stream)
		if _, err := protocol.ParseName(moved); err != nil || foldername.Generation(stream) != 1 || foldername.Display(stream) != want || foldername.Display(moved) != want {
			t.Errorf("%q has the stream %q, shown as %q, want %q: %v", name, stream, foldername.Display(stream), want, err)
		}
		if second := streamName(name, 2); !strings.HasSuffix(foldername.Display(second), " 2") || second == stream {
			t.Errorf("a second %q has the stream %q", name, second)
		}
	}
	for _, stream := range []string{"xn--..", "xn--", "xn--99999999", "a..b", "nul", "com1.txt", "a:b", "xn--ab-g4t", "xn--a-la"} {
		name := foldername.Display(stream)
		unsafe := strings.ContainsFunc(name, func(r rune) bool { return r == ':' || !unicode.IsPrint(r) })
		if unsafe || !filepath.IsLocal(name) || name != filepath.Base(name) || name == "." {
			t.Errorf("%q is shown as %q", stream, name)
		}
	}
}

func TestTransferIsSteady(t *testing.T) {
	f := &folder{changed: make(chan struct{}, 1)}
	start := time.Now()
	at := func(seconds float64) time.Time { return start.Add(time.Duration(seconds * float64(time.Second))) }
	want := func(seconds float64, state computer.FolderState, done, total int64) {
		t.Helper()
		got := computer.Folder{State: computer.FolderUpToDate}
		f.transfer.overlay(&got, at(seconds))
		if got.State != state || got.DoneBytes != done || got.TotalBytes != total {
			t.Errorf("at %v s: got %+v", seconds, got)
		}
	}
	var sent int64
	pass := func(seconds float64, received int) {
		f.track(foldersync.Status{EarlierBytes: sent, TotalBytes: 100, From: "Laptop"}, at(seconds))
		sent += 100 * int64(received)
		f.track(foldersync.Status{Phase: foldersync.Idle, EarlierBytes: sent, Received: received}, at(seconds+0.1))
	}

	pass(0, 1)
	want(1.5, computer.FolderUpToDate, 0, 0)
	pass(2, 1)
	want(3, computer.FolderSyncing, 200, 200)
	pass(4, 1)
	pass(8, 0) // a problem is retried
	want(9, computer.FolderSyncing, 300, 300)
	want(9.2, computer.FolderUpToDate, 0, 0)

	// The speed drops from 100 to 10 bytes per second.
	s := foldersync.Status{EarlierBytes: sent, TotalBytes: 7200}
	for second := range 121 {
		f.track(s, at(float64(20+second)))
		if left := f.transfer.left(at(float64(20 + second))); second == 12 && left != time.Minute || second == 120 && left != time.Minute {
			t.Errorf("after %d s: %v left", second, left)
		}
		s.DoneBytes += []int64{100, 10}[min(second/60, 1)]
	}
}

func TestPassEndsDuringTransfer(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))
	check(t, os.WriteFile(filepath.Join(f.dir, "copy"), nil, 0o600))
	folder := f.folders[0]
	want := func(n int) {
		t.Helper()
		got := f.List()[0]
		if len(got.Problems) != n || len(got.Conflicts) != n || len(got.MassChanges) != n || len(got.LargeWaiting) != n {
			t.Errorf("got %+v, want %d of each notice", got, n)
		}
	}

	folder.report(foldersync.Status{
		Phase: foldersync.Syncing, TotalBytes: 100, Downloaded: true,
		Problems: []foldersync.Problem{{Path: ".", Message: "1", WaitsMetered: true}, {Path: "link"}}, Conflicts: []string{"copy"}, MassChanges: []computer.MassChange{{Number: 1}},
	})
	want(1)
	folder.report(foldersync.Status{Phase: foldersync.Syncing, DoneBytes: 10, TotalBytes: 100})
	want(1)
	folder.report(foldersync.Status{Phase: foldersync.Syncing, DoneBytes: 20, TotalBytes: 100, Downloaded: true})
	want(0)
}

func TestTransferShowsWaitingDeletions(t *testing.T) {
	start := time.Now()
	for done, want := range map[int64]int{2: 0, 5: 30} {
		tr := transfer{start: start, last: foldersync.Status{WaitingDeletions: 30, DoneBytes: done, TotalBytes: 5}}
		var got computer.Folder
		tr.overlay(&got, start.Add(showAfter))
		if got.WaitingDeletions != want {
			t.Errorf("after %d of 5 bytes: got %d waiting deletions, want %d", done, got.WaitingDeletions, want)
		}
	}
}

func TestLinkedComputerUsesItsDeviceName(t *testing.T) {
	data := t.TempDir()
	apptest.LockFolder(t, data)
	check(t, attach.RunFile{Name: "NAS", Link: true}.Write(data))
	name := localrelay.DeviceName(data)
	for _, want := range []string{"Laptop", "Work laptop"} {
		grant := pairing.Grant{Name: want, Key: "key", RelayID: strings.Repeat("0", 64)}
		check(t, appstate.WriteJSON(data, "link.json", grant))
		if got := name(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestMoveSkipsAnErasedName(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	stopped, err := client.Open(t.Context(), client.Options{Relay: f.relay(), Stream: "notes--2", Passphrase: passphrase, Create: true, KDF: f.kdf})
	check(t, err)
	check(t, errors.Join(stopped.Close(), f.server.Close()))
	check(t, server.Erase(t.Context(), f.data, admin.StreamRef{Space: "default", Name: "notes--2"}))
	startRelayOn(t, f.data)

	f.moveTo("", "second passphrase")
	f.another().wantJoinable("Notes=notes--3")
}

func TestReadOnlyDeviceIsToldWhyAddFails(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.another()
	key, err := f.server.AddKey(t.Context(), admin.KeyRequest{Name: "Reader", Access: admin.AccessRead})
	check(t, err)
	run, err := attach.ReadRunFile(f.data)
	check(t, err)
	run.Token = key.Secret
	check(t, run.Write(other.data))

	err = other.Add(t.Context(), computer.FolderRequest{Dir: other.dir, Passphrase: passphrase})
	if err == nil || !strings.Contains(err.Error(), "may only read") {
		t.Errorf("got %v", err)
	}
}

func TestJoinRefusesAnAppStream(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	app, err := client.Open(t.Context(), client.Options{Relay: f.relay(), Stream: "list", Passphrase: passphrase, Create: true})
	check(t, err)
	defer app.Close()
	check(t, app.Push([]byte("item")))
	check(t, app.Flush(t.Context()))
	check(t, app.EnableBlobs(t.Context()))

	dir := filepath.Join(t.TempDir(), "List")
	for _, entered := range []string{passphrase, "another"} {
		err := f.Add(t.Context(), computer.FolderRequest{Dir: dir, Stream: "list", Passphrase: entered, Join: true})
		if err == nil || !strings.Contains(err.Error(), "an app's data") {
			t.Errorf("with %q: got %v, want an error that names the app", entered, err)
		}
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the refused join left its directory: %v", err)
	}
}

func TestFolderOfCommandIsOnThisComputer(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Close()
	check(t, os.Remove(filepath.Join(f.data, listFile)))
	check(t, appstate.WriteJSON(foldersync.StateDir(f.data, f.dir), localrelay.RelayFile, client.Relay{}))
	f.start(f.data)

	_, err := f.listStreams(t.Context())
	check(t, err)
	if got := f.Joinable(); len(got) != 1 || got[0].Dir != f.dir {
		t.Errorf("got %+v, want the folder at %s", got, f.dir)
	}
}

// listed returns the folder at dir as List has it, or the zero value.
func (f *fixture) listed(dir string) computer.Folder {
	for _, folder := range f.List() {
		if folder.Dir == dir {
			return folder
		}
	}
	return computer.Folder{}
}
