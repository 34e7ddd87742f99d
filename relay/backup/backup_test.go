package backup_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/internal/testutil/archivetest"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/sqlite"
)

// A backup contains all streams and files, and progress increases to the total.
func TestBackupContents(t *testing.T) {
	s, folder := newStore(t), t.TempDir()
	mgr := newManager(t, s, backup.Plan{Folder: folder, Keep: 3})
	prepareFolder(t, mgr)
	var last, total uint64
	created, err := mgr.BackUp(t.Context(), folder, func(done, all uint64) {
		if done < last || done > all {
			t.Errorf("progress %d of %d after %d", done, all, last)
		}
		last, total = done, all
	})
	if err != nil {
		t.Fatal(err)
	}
	if last != total || last == 0 {
		t.Errorf("final progress = %d, want %d", last, total)
	}
	c := contents(t, filepath.Join(folder, created.Name), nil)
	if diff := cmp.Diff(streamsOf(t, s), c.Streams); diff != "" {
		t.Errorf("(-store +backup):\n%s", diff)
	}
	if c.Relay != relayID || c.Version != "1.2.3" || !c.Made.Equal(created.Made) {
		t.Errorf("unexpected manifest %+v", c.Manifest)
	}
	if diff := cmp.Diff([]archive.File{{Name: "encrypted", Data: []byte("false")}}, c.Files[:1]); diff != "" {
		t.Error(diff)
	}
	info, err := os.Stat(filepath.Join(folder, created.Name))
	if err != nil || info.Size() != created.Bytes || created.Streams != 3 || created.Entries != 24 || created.Encrypted {
		t.Errorf("%+v, %v", created, err)
	}
	if info.Mode().Perm() != 0o600 {
		t.Errorf("mode = %v, want 0600", info.Mode())
	}
	if diff := cmp.Diff([]backup.Kept{created}, mgr.State().Kept); diff != "" {
		t.Error(diff)
	}
}

// An encrypted backup opens only with the recipient's key.
func TestEncrypted(t *testing.T) {
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	other, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	s, folder := newStore(t), t.TempDir()
	created := backUp(t, newManager(t, s, backup.Plan{Folder: folder, Keep: 1, Recipient: identity.Recipient().String()}), folder)
	path := filepath.Join(folder, created.Name)
	if !created.Encrypted || filepath.Ext(path) != ".age" {
		t.Errorf("%+v", created)
	}
	data, err := archivetest.ReadFile(path)
	if err != nil || bytes.Contains(data, []byte("photos")) {
		t.Errorf("backup contains plaintext or is unreadable: %v", err)
	}
	c := contents(t, path, []byte("# a comment\n"+identity.String()+"\n"))
	if diff := cmp.Diff(streamsOf(t, s), c.Streams); diff != "" {
		t.Errorf("(-store +backup):\n%s", diff)
	}
	if string(c.Files[0].Data) != "true" {
		t.Error("Files was called with encrypted = false, want true")
	}
	for name, key := range map[string]string{"no key": "", "wrong key": other.String()} {
		_, err := backup.Open(path, []byte(key))
		t.Log(name, wantError[*backup.DecryptError](t, err))
	}
	if _, err := backup.Open(path, []byte("AGE-SECRET-KEY-1NONE")); err == nil {
		t.Error("Open with a malformed key succeeded, want error")
	}
}

// Corruption anywhere in a plain or encrypted backup is detected, and the error gives the
// offset.
func TestCorruptBackup(t *testing.T) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	s, folder := newStore(t), t.TempDir()
	corruptPath := filepath.Join(t.TempDir(), "corrupt")
	for _, recipient := range []string{"", key.Recipient().String()} {
		created := backUp(t, newManager(t, s, backup.Plan{Folder: folder, Keep: 9, Recipient: recipient}), folder)
		intact, err := os.ReadFile(filepath.Join(folder, created.Name))
		if err != nil {
			t.Fatal(err)
		}
		rapid.Check(t, func(rt *rapid.T) {
			data := bytes.Clone(intact)
			at := rapid.IntRange(0, len(data)-1).Draw(rt, "where")
			switch rapid.IntRange(0, 2).Draw(rt, "how") {
			case 0:
				data[at] ^= 1 << rapid.IntRange(0, 7).Draw(rt, "bit")
			case 1:
				data = data[:at]
			case 2:
				data = append(data, intact[:at+1]...)
			}
			if err := os.WriteFile(corruptPath, data, 0o600); err != nil {
				rt.Fatal(err)
			}
			r, err := backup.Open(corruptPath, []byte(key.String()))
			if err == nil {
				defer r.Close()
				_, err = r.Prove(t.Context(), nil)
			}
			_, isCorrupt := errors.AsType[*archive.CorruptError](err)
			_, locked := errors.AsType[*backup.DecryptError](err) // a corrupt age header can look like a wrong key
			if !isCorrupt && !locked {
				rt.Fatalf("corruption at %d of %d: unexpected error %v", at, len(intact), err)
			}
			const magicLen = 24 // errors in the magic have no offset
			if isCorrupt && at >= magicLen && !strings.Contains(err.Error(), "byte ") {
				rt.Fatalf("error has no offset: %v", err)
			}
		})
	}
}

// Old backups are pruned after a new one is verified. Unlisted files are kept, whatever
// their names.
func TestPruning(t *testing.T) {
	s, folder := newStore(t), t.TempDir()
	mgr := newManager(t, s, backup.Plan{Folder: folder, Keep: 2})
	first := backUp(t, mgr, folder)
	unlisted := []string{"hearth-20200101T000000Z.backup", "notes.txt", ".hearth-backup-notes", "hearth-20200101T000000Z.backup.age"}
	for _, name := range unlisted {
		copyFile(t, filepath.Join(folder, first.Name), filepath.Join(folder, name))
	}
	second := backUp(t, mgr, "")
	if n := len(mgr.State().Kept); n != 2 {
		t.Errorf("got %d backups, want 2", n)
	}
	third := backUp(t, mgr, "")
	got := names(t, folder)
	want := append([]string{".hearth-backup-notes", "hearth-20200101T000000Z.backup", "hearth-20200101T000000Z.backup.age"},
		second.Name, third.Name, "hearth-backups.json", "notes.txt")
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}

	// A replaced file is neither listed nor pruned.
	if err := os.WriteFile(filepath.Join(folder, third.Name), []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	mgr.Refresh()
	if diff := cmp.Diff([]backup.Kept{second}, mgr.State().Kept); diff != "" {
		t.Error(diff)
	}
	if err := mgr.Change(backup.Plan{Folder: folder, Keep: 1}, false); err != nil {
		t.Fatal(err)
	}
	fourth := backUp(t, mgr, "")
	if diff := cmp.Diff([]backup.Kept{fourth}, mgr.State().Kept); diff != "" {
		t.Error(diff)
	}
	if data, err := os.ReadFile(filepath.Join(folder, third.Name)); string(data) != "mine" {
		t.Errorf("replaced file was pruned or changed: %v", err)
	}
}

// Nothing is written to an empty mount point, and backups resume when the share returns.
func TestUnmountedShare(t *testing.T) {
	s, mountPoint := newStore(t), filepath.Join(t.TempDir(), "nas")
	mgr := newManager(t, s, backup.Plan{Folder: mountPoint, Keep: 2})
	wantError[*backup.NoFolderError](t, mgr.Change(mgr.State().Plan, true))
	if err := os.Mkdir(mountPoint, 0o700); err != nil {
		t.Fatal(err)
	}
	first := backUp(t, mgr, mountPoint)
	if err := os.Rename(mountPoint, mountPoint+".away"); err != nil {
		t.Fatal(err)
	}
	_, err := mgr.BackUp(t.Context(), "", nil)
	wantError[*backup.MissingError](t, err)
	if err := os.Mkdir(mountPoint, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, named := range []string{"", mountPoint} { // a cron job may pass the folder explicitly
		_, err = mgr.BackUp(t.Context(), named, nil)
		wantError[*backup.MissingError](t, err)
	}
	wantError[*backup.MissingError](t, mgr.State().Failed)
	if left := names(t, mountPoint); len(left) > 0 {
		t.Errorf("mount point contains %v, want nothing", left)
	}
	if err := errors.Join(os.Remove(mountPoint), os.Rename(mountPoint+".away", mountPoint)); err != nil {
		t.Fatal(err)
	}
	second := backUp(t, mgr, "")
	if state := mgr.State(); state.Failed != nil || !cmp.Equal(state.Kept, []backup.Kept{second, first}) {
		t.Errorf("%+v", state)
	}
}

// A missing marker is recreated only when the user selects the folder again.
func TestReselectFolder(t *testing.T) {
	s, share := newStore(t), t.TempDir()
	mgr := newManager(t, s, backup.Plan{Keep: 1})
	plan := backup.Plan{Folder: share, Keep: 2}
	for _, chosen := range []bool{true, false, true} {
		if err := os.Remove(filepath.Join(share, "hearth-backups.json")); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		if err := mgr.Change(plan, chosen); err != nil {
			t.Fatal(err)
		}
		_, err := mgr.BackUp(t.Context(), "", nil)
		if chosen && err != nil {
			t.Error(err)
		}
		if !chosen {
			wantError[*backup.MissingError](t, err)
		}
	}
}

// A folder with another relay's backups is refused.
func TestForeignFolder(t *testing.T) {
	s, folder := newStore(t), t.TempDir()
	backUp(t, newManager(t, s, backup.Plan{Folder: folder, Keep: 1}), folder)
	m := backup.Maker{Source: newStore(t), Relay: "another"}
	_, err := backup.NewManager(m, backup.Plan{Keep: 1}, discard(), nil).BackUp(t.Context(), folder, nil)
	wantError[*backup.ForeignFolderError](t, err)
	if n := len(names(t, folder)); n != 2 {
		t.Errorf("got %d files, want one backup and the marker", n)
	}
}

// A partial file is never listed, and the next backup removes it.
func TestPartialFileRemoved(t *testing.T) {
	s, folder := newStore(t), t.TempDir()
	mgr := newManager(t, s, backup.Plan{Folder: folder, Keep: 2})
	first := backUp(t, mgr, folder)
	copyFile(t, filepath.Join(folder, first.Name), filepath.Join(folder, ".hearth-backup-123.part"))
	mgr.Refresh()
	if n := len(mgr.State().Kept); n != 1 {
		t.Errorf("got %d backups, want 1", n)
	}
	second := backUp(t, mgr, "")
	want := []string{first.Name, second.Name, "hearth-backups.json"}
	slices.Sort(want)
	if diff := cmp.Diff(want, names(t, folder)); diff != "" {
		t.Error(diff)
	}
}

// A corrupt stream is omitted and reported. Older backups, which contain it, are not
// pruned.
func TestCorruptStream(t *testing.T) {
	path := filepath.Join(t.TempDir(), "hearth.db")
	open := func() *sqlite.Store {
		s, err := sqlite.Open(t.Context(), path, sqlite.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s, folder := open(), t.TempDir()
	plan := backup.Plan{Folder: folder, Keep: 1}
	write(t, s, "intact", 5, 10)
	for _, text := range []string{"a mark that is easy to find", "the end"} {
		a := store.Append{Space: "default", Name: "corrupt", Batch: protocol.Batch{Entries: protocol.NewEntries([]byte(text))}}
		if _, err := s.Append(t.Context(), a); err != nil {
			t.Fatal(err)
		}
	}
	intact := backUp(t, newManager(t, s, plan), folder)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil || !bytes.Contains(data, []byte("easy to find")) {
		t.Fatal("test pattern not found in the database: ", err)
	}
	if err := os.WriteFile(path, bytes.ReplaceAll(data, []byte("easy to find"), []byte("hard to find")), 0o600); err != nil {
		t.Fatal(err)
	}
	s = open()
	defer s.Close()
	mgr := newManager(t, s, plan)
	partial := backUp(t, mgr, folder)
	if diff := cmp.Diff([]backup.Lacking{{Space: "default", Name: "corrupt"}}, partial.Lacking); diff != "" || partial.Streams != 1 {
		t.Errorf("%+v\n%s", partial, diff)
	}
	if diff := cmp.Diff([]backup.Kept{partial, intact}, mgr.State().Kept); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if c := contents(t, filepath.Join(folder, partial.Name), nil); !cmp.Equal(c.Manifest.Lacking, []string{"corrupt"}) {
		t.Errorf("Manifest.Lacking = %v, want the corrupt stream", c.Manifest.Lacking)
	}
}

func TestInvalidPlan(t *testing.T) {
	good := backup.Plan{Folder: "/nas", Keep: 7}
	for name, change := range map[string]func(*backup.Plan){
		"short interval":    func(p *backup.Plan) { p.Every = 1 },
		"negative interval": func(p *backup.Plan) { p.Every = -1 },
		"long interval":     func(p *backup.Plan) { p.Every = 1 << 62 },
		"none kept":         func(p *backup.Plan) { p.Keep = 0 },
		"too many kept":     func(p *backup.Plan) { p.Keep = 1 << 20 },
		"invalid recipient": func(p *backup.Plan) { p.Recipient = "age1" },
		"secret key":        func(p *backup.Plan) { p.Recipient = "AGE-SECRET-KEY-1" },
	} {
		p := good
		if err := p.Check(); err != nil {
			t.Fatal(err)
		}
		change(&p)
		if p.Check() == nil {
			t.Errorf("%s: Check(%+v) succeeded, want error", name, p)
		}
	}
}

func TestOneAtATime(t *testing.T) {
	s, folder := newStore(t), t.TempDir()
	mgr := newManager(t, s, backup.Plan{Folder: folder, Keep: 1})
	prepareFolder(t, mgr)
	if _, err := mgr.BackUp(t.Context(), folder, func(uint64, uint64) {
		if _, err := mgr.BackUp(t.Context(), folder, nil); !errors.Is(err, backup.ErrRunning) {
			t.Errorf("concurrent BackUp = %v, want ErrRunning", err)
		}
		if !mgr.State().Running {
			t.Error("Running = false during a backup")
		}
	}); err != nil || mgr.State().Running {
		t.Error(err)
	}
}
