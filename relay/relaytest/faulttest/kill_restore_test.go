//go:build unix

package faulttest_test

import (
	"errors"
	"fmt"
	"io/fs"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// killAfter runs a job in a child process and kills it after d. It reports whether the
// job succeeded first.
func killAfter(t *testing.T, d time.Duration, op, from, to string) (ended bool) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self)
	cmd.Env = append(os.Environ(), envJob+"="+op+"\n"+from+"\n"+to)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	killer := time.AfterFunc(d, func() { _ = cmd.Process.Kill() })
	defer killer.Stop()
	return cmd.Wait() == nil
}

// jobKills is how often a backup or restore is killed.
const jobKills = 10

// fill writes enough data for a backup or restore to take measurable time.
func fill(t *testing.T, srv *relaytest.Server, last string) {
	t.Helper()
	for i := range 8 {
		stream := fmt.Sprintf("s%d", i)
		srv.Append(t, stream, 1, make([]byte, 100_000), make([]byte, 200_000))
		srv.Append(t, stream, 1, []byte(last))
	}
}

// A killed backup leaves earlier backups intact and does not affect the next one.
func TestKilledDuringBackup(t *testing.T) {
	needtest.Long(t, "slow")
	dir, folder := t.TempDir(), t.TempDir()
	srv := relaytest.Start(t, dir)
	fill(t, srv, "end")
	if _, err := srv.Owner().BackUp(t.Context(), folder, nil); err != nil {
		t.Fatal(err)
	}
	srv.Stop(t)
	for range jobKills {
		killAfter(t, time.Duration(mathrand.Int64N(int64(60*time.Millisecond))), "back up", dir, folder)
		data, err := relay.OpenReadOnly(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := data.AssumeBackups(backup.Plan{Folder: folder, Keep: 2}); err != nil {
			t.Fatal(err)
		}
		all, err := data.Backups(t.Context())
		if err != nil || len(all.Kept) == 0 || len(all.Kept) > 3 {
			t.Fatalf("got %d backups, %v; want 1 to 3", len(all.Kept), err)
		}
		for _, b := range all.Kept {
			verifyBackup(t, filepath.Join(folder, b.Name), 8)
		}
		if err := data.Close(); err != nil {
			t.Fatal(err)
		}
	}
	data, err := relay.OpenReadOnly(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer data.Close()
	if err := data.AssumeBackups(backup.Plan{Folder: folder, Keep: 2}); err != nil {
		t.Fatal(err)
	}
	if _, err := data.BackUp(t.Context(), "", nil); err != nil {
		t.Fatal(err)
	}
	if list, err := os.ReadDir(folder); err != nil || len(list) != 4 {
		t.Errorf("folder has %v, %v; want two backups, the marker and the owner", list, err)
	}
}

func verifyBackup(t *testing.T, file string, streams int) {
	t.Helper()
	r, err := backup.Open(file, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if c, err := r.Prove(t.Context(), nil); err != nil || len(c.Streams) != streams {
		t.Fatalf("%d streams, %v", len(c.Streams), err)
	}
}

// A killed restore leaves either the old or the new data, and never loses the old data.
func TestKilledDuringRestore(t *testing.T) {
	needtest.Long(t, "slow")
	source, dir := t.TempDir(), t.TempDir()
	srv := relaytest.Start(t, source)
	fill(t, srv, "new")
	file := srv.BackUp(t)
	srv.Stop(t)
	srv = relaytest.Start(t, dir)
	fill(t, srv, "old")
	srv.Append(t, "mine", 1, []byte("mine alone"))
	old := srv.BackUp(t)
	srv.Stop(t)

	// Time one complete restore.
	begin := time.Now()
	if !killAfter(t, time.Hour, "restore", file, filepath.Join(t.TempDir(), "new")) {
		t.Fatal("the uninterrupted restore failed")
	}
	maxDelay := time.Since(begin) * 5 / 4
	var asides, completed int
	for range jobKills {
		if killAfter(t, time.Duration(mathrand.Int64N(int64(maxDelay))), "restore", file, dir) {
			completed++
		}
		r, err := relay.Open(t.Context(), dir, relay.Options{}) // completes a committed restore
		if err != nil {
			t.Fatal(err)
		}
		v, err := r.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
		if err != nil || !v.Sound() {
			t.Fatalf("Verify = %+v, %v", v, err)
		}
		_, err = r.Owner().Stream(t.Context(), admin.StreamRef{Space: "default", Name: "mine"})
		restored := errors.Is(err, admin.ErrNotFound)
		if err := r.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		left, err := filepath.Glob(filepath.Join(dir, "*restore-*"))
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for _, path := range left {
			if !strings.HasPrefix(filepath.Base(path), "before-restore-") {
				t.Fatalf("leftover folder %s", path)
			}
			if _, err := os.Stat(filepath.Join(path, "hearth.db")); errors.Is(err, fs.ErrNotExist) {
				t.Fatalf("%s does not have the old data", path)
			}
			found++
		}
		switch {
		case restored && v.Streams == 8 && found == asides+1:
			asides = found
			// Reset for the next round.
			if _, err := (relay.Restore{File: old, Force: true}).Run(t.Context(), dir); err != nil {
				t.Fatal(err)
			}
			asides++
		case !restored && v.Streams == 9 && found == asides:
		default:
			t.Fatalf("restored = %v with %d streams and %d aside folders, previously %d", restored, v.Streams, found, asides)
		}
	}
	t.Logf("%d of %d restores completed", completed, jobKills)
}

// Open completes a restore that was interrupted at any step of the file swap. Until then
// OpenReadOnly refuses the folder.
func TestInterruptedRestore(t *testing.T) {
	const ready, aside = "restore-ready-20260102T030405Z", "before-restore-20260102T030405Z"
	move := func(names ...string) func(dir string) error {
		return func(dir string) error {
			err := os.Mkdir(filepath.Join(dir, aside), 0o700)
			for _, name := range names {
				err = errors.Join(err, os.Rename(filepath.Join(dir, name), filepath.Join(dir, aside, name)))
			}
			return err
		}
	}
	for name, cut := range map[string]func(dir string) error{
		"nothing moved":   func(string) error { return nil },
		"database moved":  move("hearth.db"),
		"WAL moved":       move("hearth.db", "hearth.db-wal"),
		"WAL index moved": move("hearth.db", "hearth.db-wal", "hearth.db-shm"),
		"new database in place": func(dir string) error {
			return errors.Join(move("hearth.db", "hearth.db-wal", "hearth.db-shm")(dir),
				os.Rename(filepath.Join(dir, ready, "hearth.db"), filepath.Join(dir, "hearth.db")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, source := t.TempDir(), t.TempDir()
			p := startProcess(t, dir)
			srv := relaytest.Server{URL: "http://" + p.address, Client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
			srv.Append(t, "old", 1, []byte("one"))
			p.kill() // leaves the data in the WAL
			n := relaytest.Start(t, source)
			n.Append(t, "new", 1, []byte("one"))
			n.Stop(t)
			if err := errors.Join(os.Mkdir(filepath.Join(dir, ready), 0o700),
				os.Rename(filepath.Join(source, "hearth.db"), filepath.Join(dir, ready, "hearth.db")), cut(dir)); err != nil {
				t.Fatal(err)
			}
			if _, err := relay.OpenReadOnly(t.Context(), dir); !cause.Has[*relay.UnfinishedError](err) {
				t.Errorf("OpenReadOnly: got %v, want an UnfinishedError", err)
			}
			relaytest.Start(t, dir).Stop(t)
			for folder, stream := range map[string]string{dir: "new", filepath.Join(dir, aside): "old"} {
				data, err := relay.OpenReadOnly(t.Context(), folder)
				if err != nil {
					t.Fatal(err)
				}
				defer data.Close()
				list, err := data.Streams(t.Context(), admin.StreamRef{}, 9)
				if err != nil || len(list) != 1 || list[0].Name != stream {
					t.Errorf("%s holds %+v, %v", folder, list, err)
				}
			}
		})
	}
}
