package foldermanager

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/age"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/link"
	"hearth/discovery/locate"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// newLinkedFixture is like newFixture on a linked computer.
func newLinkedFixture(t *testing.T, isAdmin bool) *fixture {
	relayData := t.TempDir()
	check(t, os.WriteFile(filepath.Join(relayData, config.FileName), []byte(`{"share": true}`), 0o600))
	srv := startRelayOn(t, relayData)

	data := t.TempDir()
	pairing, err := srv.StartPairing(t.Context(), admin.PairingRequest{Space: "family", Admin: isAdmin})
	check(t, err)
	credentials, err := link.Pair(t.Context(), data, pairing.Code, srv.State().URL, locate.OwnRelay{})
	check(t, err)
	l, err := link.Open(t.Context(), link.Options{
		Settings: apptest.Settings(data, config.File{}), Listen: config.ListenAddr{Addr: config.Loopback}, Logger: apptest.DiscardLogger(),
	})
	check(t, err)
	t.Cleanup(func() { check(t, l.Close()) })
	check(t, l.Start(credentials))
	return newFixtureOn(t, srv, data)
}

// schedule makes the first of the daily backups, and returns their folder.
func (f *fixture) schedule() string {
	folder := filepath.Join(f.t.TempDir(), "backups")
	check(f.t, os.Mkdir(folder, 0o700))
	_, err := f.server.Change(f.t.Context(), admin.Change{BackupFolder: &folder, BackupEvery: new(24 * time.Hour)})
	check(f.t, err)
	f.backUp()
	return folder
}

func (f *fixture) backUp() {
	_, err := f.server.BackUp(f.t.Context(), "", nil)
	check(f.t, err)
}

// wantBackups waits until there are count backups, and no other backup is due.
func (f *fixture) wantBackups(count int) {
	f.t.Helper()
	apptest.Eventually(f.t, "the backups and their schedule match", func() bool {
		b, err := f.server.Backups(f.t.Context())
		return err == nil && len(b.Kept) == count && time.Until(b.Next) > time.Hour
	})
}

func (f *fixture) wantNote(want string, wantProtected bool) {
	f.t.Helper()
	text, protected, err := f.DescribeBackup(f.t.Context(), f.dir, "Videos")
	if err != nil || protected != wantProtected || !strings.Contains(text, want) {
		f.t.Errorf("got %q, %t, %v; want %q, %t", text, protected, err, want, wantProtected)
	}
}

func (f *fixture) leaveOff(ctx context.Context, onBackup func()) error {
	_, err := f.LeaveOff(ctx, f.dir, computer.LeaveOffRequest{Path: "Videos"}, func(p computer.LeaveOffProgress) {
		if p.BackingUp {
			onBackup()
		}
	})
	return err
}

// wantNoBackup checks that leaving off stops for a reason, and changes nothing.
func (f *fixture) wantNoBackup(reason string) {
	f.t.Helper()
	err := f.leaveOff(f.t.Context(), func() {})
	if missing, ok := errors.AsType[*computer.NoBackupError](err); !ok || !strings.Contains(missing.Text, reason) {
		f.t.Errorf("got %v, want %q", err, reason)
	}

	dirs, err := foldersync.LeftOff(f.data, f.dir)
	if err != nil || len(dirs) > 0 || !exists(filepath.Join(f.dir, "Videos", "film.mp4")) {
		f.t.Fatalf("the film is deleted or left off: %q, %v", dirs, err)
	}
}

func TestLeaveOffBacksUpFirst(t *testing.T) {
	t.Parallel()
	for name, open := range map[string]func(*testing.T) *fixture{
		"relay":         newFixture,
		"administrator": func(t *testing.T) *fixture { return newLinkedFixture(t, true) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := open(t)
			folder := f.schedule()
			file := f.addFilm()
			f.wantNote("lacks some or all of these files. Hearth backs up", true)

			check(t, os.Rename(folder, folder+".unplugged"))
			f.wantNoBackup("The backup failed")
			check(t, os.Rename(folder+".unplugged", folder))

			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if err := f.leaveOff(ctx, cancel); !errors.Is(err, context.Canceled) || !exists(file) {
				t.Fatalf("a canceled backup: %v", err)
			}

			check(t, f.leaveOff(t.Context(), func() {}))
			if exists(file) {
				t.Error("the film is still here")
			}
			f.wantBackups(2)

			f.moveTo("", "battery staple")
			f.wantBackups(3)
		})
	}
}

func TestLeaveOffWithoutAdministrator(t *testing.T) {
	t.Parallel()
	f := newLinkedFixture(t, false)
	f.schedule()
	f.addFilm()
	before, err := f.server.Refusals(t.Context())
	check(t, err)

	f.wantNote("lacks some or all", false)
	f.wantNoBackup("cannot start a backup")

	f.backUp()
	check(t, os.WriteFile(f.file, []byte("a later change elsewhere"), 0o600))
	f.wantNote("has these files. It is on the same disk", true)
	check(t, f.leaveOff(t.Context(), func() { t.Error("a needless backup") }))

	if after, err := f.server.Refusals(t.Context()); err != nil || len(after) > len(before) {
		t.Errorf("refusals: %+v, %v", after, err)
	}
	if note := f.moveTo("", "battery staple"); !strings.Contains(note, "cannot start a backup") {
		t.Errorf("the move says %q", note)
	}
}

func TestLeaveOffCountsOnlyUsableBackups(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	file := f.addFilm()
	f.backUp() // inside the data folder
	f.wantNoBackup("is scheduled")

	folder := f.schedule()
	f.wantNote("It is on the same disk", true)
	check(t, os.RemoveAll(folder))
	f.wantNoBackup("not certain")

	f.schedule()
	check(t, f.Pause(f.dir))
	check(t, os.WriteFile(file, []byte("an unsent edit"), 0o600))
	f.wantNote("lacks some or all", true)
}

func TestLeaveOffWaitsForRunningBackup(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.schedule()

	running := make(chan struct{})
	held, release := context.WithCancel(t.Context())
	hold := sync.OnceFunc(func() {
		close(running)
		<-held.Done()
	})
	var other sync.WaitGroup
	defer other.Wait()
	defer release()
	other.Go(func() {
		f.server.BackUp(t.Context(), "", func(done, total uint64) {
			if done == total { // it has read the folder
				hold()
			}
		})
	})
	<-running

	f.addFilm()
	_, err := f.LeaveOff(t.Context(), f.dir, computer.LeaveOffRequest{Path: "Videos"}, func(p computer.LeaveOffProgress) {
		if p.BackingUp && p.Total > 0 {
			release()
		}
	})
	check(t, err)
	f.wantBackups(3)
}

func TestBackupStaysDueAfterRestart(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	folder := f.schedule()
	check(t, os.Rename(folder, folder+".unplugged"))
	f.moveTo("", "battery staple")
	check(t, f.server.Close())
	check(t, os.Rename(folder+".unplugged", folder))

	for range 2 { // only the first start makes a backup
		f.server = startRelayOn(t, f.data)
		f.wantBackups(2)
		check(t, f.server.Close())
	}
}

func TestMoveWrapsTheKeyBeforeItsBackup(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	identity, err := age.GenerateX25519Identity()
	check(t, err)
	key := identity.Recipient().String()
	_, err = f.server.Change(t.Context(), admin.Change{BackupRecipient: &key})
	check(t, err)
	_, err = f.UseRecoveryKey(t.Context(), key)
	check(t, err)

	check(t, f.Pause(f.dir)) // so that no sync wraps it
	f.moveTo("", "battery staple")
	if p, err := f.server.Protection(t.Context(), admin.ProtectionQuery{}); err != nil || len(p.Uncovered) > 0 {
		t.Errorf("protection = %+v, %v", p, err)
	}
}
