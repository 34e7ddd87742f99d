package foldermanager

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/server"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

const passphrase = "correct horse"

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startRelay starts a relay that requires keys and returns its data folder.
func startRelay(t *testing.T) (*server.Server, string) {
	data := t.TempDir()
	check(t, os.WriteFile(filepath.Join(data, config.FileName), []byte(`{"require_keys": true}`), 0o600))
	return startRelayOn(t, data), data
}

func startRelayOn(t *testing.T, data string) *server.Server {
	o := config.ForFolder(data)
	o.Listen.Value, o.Listen.Origin = &config.ListenAddr{Addr: config.Loopback}, admin.OriginFlag
	s, err := config.Load(o)
	check(t, err)
	srv, err := server.Start(t.Context(), s, server.Options{Logger: apptest.DiscardLogger()})
	check(t, err)
	t.Cleanup(func() { check(t, srv.Close()) })
	return srv
}

// fixture is a manager that has synced one folder with one file.
type fixture struct {
	*Manager
	t         *testing.T
	server    *server.Server
	dir, file string
}

func newFixture(t *testing.T) *fixture {
	srv, data := startRelay(t)
	return newFixtureOn(t, srv, data)
}

// newFixtureOn uses the relay or link that runs on data.
func newFixtureOn(t *testing.T, srv *server.Server, data string) *fixture {
	f := &fixture{t: t, server: srv, dir: foldersync.Resolve(t.TempDir())}
	f.file = filepath.Join(f.dir, "todo.md")
	check(t, os.WriteFile(f.file, []byte("one"), 0o600))
	f.start(data)
	if p, err := f.Preview(t.Context(), f.dir); err != nil || p.Files != 1 || p.Bytes != 3 {
		t.Errorf("preview = %+v, %v", p, err)
	}
	check(t, f.Add(t.Context(), computer.FolderRequest{Dir: f.dir, Stream: "notes", Passphrase: passphrase}))
	f.waitFor(computer.FolderUpToDate)
	return f
}

func (f *fixture) start(data string) {
	m, err := Load(data)
	check(f.t, err)
	f.Manager, m.kdf = m, client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}
	m.Start()
	f.t.Cleanup(m.Close)
}

// another returns a second computer with an empty directory and no folders.
func (f *fixture) another() *fixture {
	other := &fixture{t: f.t, dir: foldersync.Resolve(f.t.TempDir())}
	data := f.t.TempDir()
	run, err := attach.ReadRunFile(f.data)
	check(f.t, err)
	apptest.LockFolder(f.t, data)
	check(f.t, run.Write(data))
	other.start(data)
	return other
}

// moveTo moves the folder, and returns the note about backups.
func (f *fixture) moveTo(stream, passphrase string) string {
	f.t.Helper()
	backup, err := f.Move(f.t.Context(), f.dir, stream, passphrase, func(_, _ uint64) {})
	check(f.t, err)
	return backup
}

func (f *fixture) restart() {
	f.Close()
	f.start(f.data)
}

func (f *fixture) waitFor(state computer.FolderState) {
	f.t.Helper()
	for f.List()[0].State != state {
		apptest.WantSignal(f.t, f.Changed())
		if f.t.Failed() {
			f.t.Fatalf("got %+v, want state %d", f.List()[0], state)
		}
	}
}

func TestPauseRestoreAndRemove(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))
	check(t, os.Remove(f.file))
	f.restart()
	f.waitFor(computer.FolderPaused)
	check(t, f.Resume(f.dir, computer.FolderResume{}))
	f.restart()
	f.waitFor(computer.FolderUpToDate)
	if files, err := f.Files(f.dir); len(files) != 1 || !files[0].Deleted {
		t.Fatalf("files = %+v, %v; want a deleted one", files, err)
	}
	versions, err := f.History(f.dir, "todo.md")
	check(t, err)
	_, err = f.Restore(t.Context(), f.dir, versions[0])
	check(t, err)

	check(t, f.Remove(t.Context(), f.dir))
	f.restart()
	if text, err := os.ReadFile(f.file); string(text) != "one" || len(f.List()) != 0 {
		t.Errorf("after Remove: file %q, %v; folders %v", text, err, f.List())
	}
}

func TestRefusedAddLeavesNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	dir := filepath.Join(t.TempDir(), "new")
	for want, r := range map[string]computer.FolderRequest{
		"does not accept":    {Dir: dir, Stream: "notes", Passphrase: passphrase},
		"wrong passphrase":   {Dir: dir, Stream: "notes", Passphrase: "other", Join: true},
		`no folder "new"`:    {Dir: dir, Passphrase: passphrase, Join: true},
		"enter a passphrase": {Dir: dir, Passphrase: " "},
		"12 characters":      {Dir: dir, Passphrase: "elf Zeichen"},
		"name":               {Dir: dir, Stream: "a/b", Passphrase: passphrase},
		"already synced":     {Dir: filepath.Join(f.dir, "inner"), Passphrase: passphrase},
		"data folder":        {Dir: filepath.Join(f.data, "inner"), Passphrase: passphrase},
	} {
		if err := f.Add(t.Context(), r); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", r, err, want)
		}
		for _, path := range []string{r.Dir, foldersync.StateDir(f.data, r.Dir)} {
			if _, err := os.Stat(path); err == nil {
				t.Errorf("%+v left %s", r, path)
			}
		}
	}
}

func TestLostKeyNeedsPassphraseOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	state := foldersync.StateDir(f.data, f.dir)
	for _, lose := range []func() error{
		func() error { return folderkey.Delete(t.Context(), state) },
		func() error { return folderkey.Save(t.Context(), state, []byte("corrupt")) },
	} {
		check(t, lose())
		f.restart()
		for _, typed := range []string{"wrong", passphrase} {
			f.waitFor(computer.FolderLocked)
			check(t, f.Resume(f.dir, computer.FolderResume{Passphrase: typed}))
		}
		f.waitFor(computer.FolderUpToDate)
		f.restart()
		f.waitFor(computer.FolderUpToDate)
	}
}

func TestMissingFolderResumes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Close()
	check(t, os.Rename(f.dir, f.dir+"-away"))
	f.restart()
	f.waitFor(computer.FolderFailed)
	check(t, os.Rename(f.dir+"-away", f.dir))
	f.waitFor(computer.FolderUpToDate)
}

func TestMovedFolderKeepsItsPlace(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	second := foldersync.Resolve(t.TempDir())
	check(t, f.Add(t.Context(), computer.FolderRequest{Dir: second, Passphrase: passphrase}))
	wantFirst := func(dir string) {
		t.Helper()
		f.waitFor(computer.FolderUpToDate)
		if list := f.List(); len(list) != 2 || list[0].Dir != dir || list[0].Stream != "notes" {
			t.Fatalf("folders = %+v, want %s first", list, dir)
		}
	}
	oldList, err := os.ReadFile(filepath.Join(f.data, listFile))
	check(t, err)

	f.folders[0].stop()
	moved := f.dir + "-moved"
	check(t, os.Rename(f.dir, moved))
	check(t, f.Add(t.Context(), computer.FolderRequest{Dir: moved, Join: true}))
	wantFirst(moved)

	// The list has the old path after a crash, or if "hearth sync" has found the new one.
	f.Close()
	check(t, os.WriteFile(filepath.Join(f.data, listFile), oldList, 0o600))
	f.restart()
	wantFirst(moved)
}

func TestDefaultNameJoinsNoSecondFolder(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	r := computer.FolderRequest{Dir: filepath.Join(t.TempDir(), "Notes"), Passphrase: passphrase, Join: true}
	if p, err := f.Preview(t.Context(), r.Dir); p.Stream != "notes-2" || p.Existing != "" || err != nil {
		t.Errorf("preview = %+v, %v; want an unused name", p, err)
	}
	if err := f.Add(t.Context(), r); err == nil || !strings.Contains(err.Error(), "no folder") {
		t.Errorf("got %v", err)
	}
	r.Stream = "notes"
	check(t, f.Add(t.Context(), r))
}

func TestOtherRelayNeedsConsent(t *testing.T) {
	t.Parallel()
	other, otherData := startRelay(t)
	f := newFixture(t)
	wantUploaded := func(want bool) {
		t.Helper()
		if o, err := other.Overview(t.Context()); err != nil || (o.Streams > 0) != want {
			t.Fatalf("the other relay has %d streams: %v", o.Streams, err)
		}
	}
	run, err := attach.ReadRunFile(otherData)
	check(t, err)
	run.Upstream = "other/default"
	check(t, run.Write(f.data))
	check(t, os.WriteFile(f.file, []byte("changed"), 0o600))
	f.waitFor(computer.FolderOtherRelay)
	f.restart()
	f.waitFor(computer.FolderOtherRelay)
	wantUploaded(false)
	check(t, f.Resume(f.dir, computer.FolderResume{AcceptRelay: true}))
	f.waitFor(computer.FolderUpToDate)
	wantUploaded(true)
}

// A folder from "hearth sync" has a state but is not listed.
func TestAddKeepsPinnedRelay(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, os.Remove(filepath.Join(f.data, listFile)))
	f.restart()
	run, err := attach.ReadRunFile(f.data)
	check(t, err)
	other := *run
	other.Upstream = "other/default"
	check(t, other.Write(f.data))
	request := computer.FolderRequest{Dir: f.dir, Stream: "notes", Passphrase: passphrase}
	if err := f.Add(t.Context(), request); !errors.Is(err, localrelay.ErrOtherRelay) {
		t.Fatalf("got %v, want ErrOtherRelay", err)
	}
	check(t, run.Write(f.data))
	check(t, f.Add(t.Context(), request))
	f.waitFor(computer.FolderUpToDate)
}

func noProgress(uint64, uint64) {}

// sync restarts the folder and waits for its first pass.
func (f *fixture) sync() {
	f.t.Helper()
	check(f.t, f.Resume(f.dir, computer.FolderResume{}))
	f.waitFor(computer.FolderUpToDate)
}

func TestCleanUpAndUploadPurged(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, os.Remove(f.file))
	f.sync()
	policy := computer.CleanupPolicy{Keep: new(time.Hour), Purge: []string{"todo.md"}}
	plan, err := f.PlanCleanup(t.Context(), f.dir, policy)
	if err != nil || plan.Purged != 1 || plan.Frees == 0 || plan.FreesAge != 0 || len(plan.Deleted) != 1 {
		t.Fatalf("plan = %+v, %v", plan, err)
	}
	if freed, err := plan.Run(t.Context(), noProgress); err != nil || freed == 0 {
		t.Fatalf("freed %d bytes: %v", freed, err)
	}
	if keep, err := f.WeeklyPeriod(f.dir); keep != nil || err != nil {
		t.Errorf("the clean-up has saved the weekly period %v: %v", keep, err)
	}
	check(t, f.SetWeeklyPeriod(f.dir, policy.Keep))
	if keep, err := f.WeeklyPeriod(f.dir); keep == nil || *keep != time.Hour {
		t.Errorf("weekly period = %v, %v", keep, err)
	}

	check(t, os.WriteFile(f.file, []byte("one"), 0o600))
	f.sync()
	if p := f.List()[0].Problems; len(p) != 1 || !p[0].Purged {
		t.Fatalf("problems = %+v, want a purged file", p)
	}
	check(t, f.UploadPurged(f.dir, []string{"todo.md"}))
	f.waitFor(computer.FolderUpToDate)
	if files, err := f.Files(f.dir); len(files) != 1 || files[0].Deleted {
		t.Errorf("files = %+v, %v", files, err)
	}
}

func TestWeeklyFailureDoesNotStopSyncing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, step := range []struct {
		saved string
		fails bool
	}{{"{", true}, {`{"keep_ns": 0, "last": "2020-01-01T00:00:00Z"}`, false}} {
		check(t, os.WriteFile(filepath.Join(foldersync.StateDir(f.data, f.dir), "weekly.json"), []byte(step.saved), 0o600))
		f.sync()
		for strings.Contains(f.List()[0].Message, "weekly clean-up failed") != step.fails && !t.Failed() {
			apptest.WantSignal(t, f.Changed())
		}
		f.waitFor(computer.FolderUpToDate)
	}
}

func TestMoveIsFollowed(t *testing.T) {
	t.Parallel()
	const newPassphrase = "battery staple"
	f := newFixture(t)
	other := f.another()
	check(t, other.Add(t.Context(), computer.FolderRequest{Dir: other.dir, Stream: "notes", Passphrase: passphrase, Join: true}))
	other.waitFor(computer.FolderUpToDate)

	state := foldersync.StateDir(f.data, f.dir)
	oldKey, err := folderkey.Load(t.Context(), state)
	check(t, err)
	oldList, err := os.ReadFile(filepath.Join(f.data, listFile))
	check(t, err)
	f.moveTo("moved", newPassphrase)
	f.waitFor(computer.FolderUpToDate)

	other.waitFor(computer.FolderLocked)
	if err := other.Resume(other.dir, computer.FolderResume{Passphrase: passphrase}); !errors.Is(err, client.ErrWrongPassphrase) {
		t.Fatalf("the old passphrase: got %v", err)
	}
	other.waitFor(computer.FolderLocked)
	check(t, other.Resume(other.dir, computer.FolderResume{Passphrase: newPassphrase}))
	other.restart()
	other.waitFor(computer.FolderUpToDate)

	// The program was killed before it saved the key and the list.
	f.Close()
	check(t, folderkey.Save(t.Context(), state, oldKey))
	check(t, os.WriteFile(filepath.Join(f.data, listFile), oldList, 0o600))
	f.restart()
	f.waitFor(computer.FolderLocked)
	check(t, f.Resume(f.dir, computer.FolderResume{Passphrase: newPassphrase}))
	f.waitFor(computer.FolderUpToDate)

	for _, data := range []string{f.data, other.data} {
		if list, err := os.ReadFile(filepath.Join(data, listFile)); !strings.Contains(string(list), `"moved"`) {
			t.Errorf("saved list = %s, %v", list, err)
		}
	}
}
