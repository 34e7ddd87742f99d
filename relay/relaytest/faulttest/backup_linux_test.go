package faulttest_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// A backup to a failing share leaves no partial file and keeps older backups. The relay
// reports the failure, keeps serving and recovers with the share.
func TestFailingShare(t *testing.T) {
	needtest.Long(t, "slow")
	srv := relaytest.Start(t, t.TempDir())
	fill(t, srv, "end")
	share := mountFaultDisk(t)
	plan := backup.Plan{Folder: share.dir, Keep: 2}
	if err := srv.PlanBackups(plan, false); err != nil {
		t.Fatal(err)
	}
	c := srv.Owner()
	first, err := c.BackUp(t.Context(), "", nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		fault fault
		want  error
	}{
		"write error": {fault{opWrite, ".part", syscall.EIO}, syscall.EIO},
		"disk full":   {fault{opWrite, ".part", syscall.ENOSPC}, syscall.ENOSPC},
		"sync error":  {fault{opSync, ".part", syscall.EIO}, syscall.EIO},
		"read error":  {fault{opRead, ".part", syscall.EIO}, syscall.EIO},
		"bit flip":    {fault{opBitFlip, ".part", syscall.EIO}, nil},
	} {
		share.fail(tt.fault)
		_, err := c.BackUp(t.Context(), "", nil)
		hits := share.hits.Load()
		share.fail()
		if err == nil || hits == 0 || tt.want != nil && !errors.Is(err, tt.want) {
			t.Errorf("%s: got %v after %d faults", name, err, hits)
		}
		if tt.want == nil && !cause.Has[*backup.UnreadableError](err) {
			t.Errorf("%s: got %v, want an UnreadableError", name, err)
		}
		b, err := c.Backups(t.Context())
		if err != nil || len(b.Kept) != 1 || b.Kept[0].Name != first.Name || b.Failed == "" {
			t.Errorf("%s: Backups = %+v, %v", name, b, err)
		}
		if o, err := c.Overview(t.Context()); err != nil || "Backup failed. "+o.BackupFailed != b.Failed {
			t.Errorf("%s: Overview = %+v, %v", name, o, err)
		}
		if list, err := os.ReadDir(share.dir); err != nil || len(list) != 3 {
			t.Errorf("%s: share has %v, %v; want one backup, the marker and the owner", name, list, err)
		}
		if status := srv.Append(t, "notes", 1, []byte("one")); status != http.StatusOK {
			t.Errorf("%s: append status %d, want 200", name, status)
		}
	}
	if _, err := c.BackUp(t.Context(), "", nil); err != nil {
		t.Error(err)
	}
	if b, err := c.Backups(t.Context()); err != nil || len(b.Kept) != 2 || b.Failed != "" {
		t.Errorf("Backups = %+v, %v; want 2 and no failure", b, err)
	}
}

// A hanging share blocks only the backup, not requests, backup status or shutdown.
func TestHangingShare(t *testing.T) {
	needtest.Long(t, "slow")
	srv := relaytest.Start(t, t.TempDir())
	fill(t, srv, "end")
	share := mountFaultDisk(t)
	if err := srv.PlanBackups(backup.Plan{Folder: share.dir, Keep: 2}, false); err != nil {
		t.Fatal(err)
	}
	share.fail(fault{opHang, ".part", syscall.EIO})
	ended := make(chan error, 1)
	go func() {
		_, err := srv.Owner().BackUp(context.Background(), "", nil)
		ended <- err
	}()
	for share.hits.Load() == 0 {
		time.Sleep(time.Millisecond)
	}
	if b, err := srv.Owner().Backups(t.Context()); err != nil || !b.Running {
		t.Errorf("Backups = %+v, %v; want running", b, err)
	}
	if status := srv.Append(t, "notes", 1, []byte("one")); status != http.StatusOK {
		t.Errorf("append status %d, want 200", status)
	}
	srv.Stop(t)
	select {
	case err := <-ended:
		t.Errorf("backup returned while the share hung: %v", err)
	default:
	}
	share.fail()
	if err := <-ended; err == nil {
		t.Error("backup succeeded after shutdown")
	}
	if list, err := os.ReadDir(share.dir); err != nil || len(list) != 2 {
		t.Errorf("share has %v, %v; want only the marker and the owner", list, err)
	}
}

// A backup made during writes holds a valid prefix of each stream.
func TestBackupDuringWrites(t *testing.T) {
	needtest.Long(t, "slow")
	srv := relaytest.Start(t, t.TempDir())
	fill(t, srv, "end")
	var stop atomic.Bool
	var writers sync.WaitGroup
	for _, stream := range []string{"s0", "s7", "new"} {
		writers.Go(func() {
			for !stop.Load() {
				srv.Append(t, stream, 1, []byte("one"), []byte("two"))
			}
		})
	}
	var files []string
	for range 3 {
		files = append(files, srv.BackUp(t))
	}
	stop.Store(true)
	writers.Wait()
	heads := make(map[string]uint64)
	for _, file := range files {
		dir := filepath.Join(t.TempDir(), "new")
		done := relaytest.Restore(t, relay.Restore{File: file}, dir)
		if len(done.Streams) < 8 {
			t.Errorf("got %d streams, want at least 8", len(done.Streams))
		}
		copied := relaytest.Start(t, dir)
		for _, s := range done.Streams {
			if s.Head < heads[s.Name] {
				t.Errorf("%s has head %d, but %d in an earlier backup", s.Name, s.Head, heads[s.Name])
			}
			heads[s.Name] = s.Head
			// A cursor at the backup's head must be valid on the source.
			if code := srv.ReadCode(t, s.Name, copied.Cursor(t, s.Name)); code != "" {
				t.Errorf("%s diverged: %s", s.Name, code)
			}
		}
	}
}
