package relay_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/rottest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/relaytest"
)

// storeDigests returns a data folder with the digest of one block of notes, and a backup of it.
func storeDigests(t *testing.T) (dir, backup string) {
	t.Helper()
	enableVerification(t)
	dir = t.TempDir()
	srv := relaytest.Start(t, dir)
	defer srv.Stop(t)

	srv.Append(t, "notes", 1, slices.Repeat([][]byte{[]byte("text")}, browse.BlockSize)...)
	relaytest.Eventually(t, "the file of digests", func() bool {
		info, err := os.Stat(filepath.Join(dir, datafolder.DigestsFile))
		return err == nil && info.Size() > 0
	})
	return dir, srv.BackUp(t)
}

// The fake clock has not advanced at the scan, so the digests cannot come from a build after the delay.
func TestStartHasDigestsAtOnce(t *testing.T) {
	dir, _ := storeDigests(t)
	path := filepath.Join(dir, datafolder.DigestsFile)
	before, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if runtime.GOOS != "windows" && before.Mode() != 0o600 {
		t.Errorf("the file has the mode %v", before.Mode())
	}

	synctest.Test(t, func(t *testing.T) {
		r, err := relay.Open(t.Context(), dir, relay.Options{})
		if err != nil {
			t.Fatal(err)
		}
		synctest.Wait()

		result, err := r.Owner().Scan(t.Context(), admin.ScanQuery{Stream: relaytest.Ref("notes"), Search: "absent"})
		if err != nil || result.Skipped != browse.BlockSize {
			t.Errorf("the scan has skipped %d entries: %v", result.Skipped, err)
		}

		synctest.Sleep(48 * time.Hour)
		if err := r.Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
	})

	after, err := os.Stat(path)
	if err != nil || !os.SameFile(before, after) || !after.ModTime().Equal(before.ModTime()) {
		t.Errorf("the idle relay has written the file: %v", err)
	}
}

func eraseNotes(t *testing.T, dir string) error {
	return relay.Edit(t.Context(), dir, func(e admin.StoppedEditor) error { return e.EraseStream(t.Context(), relaytest.Ref("notes")) })
}

func TestMaintenanceDeletesDigests(t *testing.T) {
	for name, change := range map[string]func(t *testing.T, dir, backup string) error{
		"erasure": func(t *testing.T, dir, _ string) error { return eraseNotes(t, dir) },
		"restore": func(t *testing.T, dir, backup string) error {
			_, err := relay.Restore{File: backup, Force: true}.Run(t.Context(), dir)
			return err
		},
		"repair": func(t *testing.T, dir, _ string) error {
			if err := rottest.FlipSegment(filepath.Join(dir, datafolder.DatabaseFile), "notes", browse.BlockSize); err != nil {
				return err
			}
			_, err := relay.RepairDatabase(t.Context(), dir, nil, admin.DatabaseRepairRequest{AcceptLoss: func(admin.DatabaseRepair) bool { return true }})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, backup := storeDigests(t)
			if err := change(t, dir, backup); err != nil {
				t.Fatal(err)
			}

			// Neither the backup nor a before-restore folder has brought a copy.
			err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
				if filepath.Base(path) == datafolder.DigestsFile {
					t.Errorf("%s remains", path)
				}
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestErasureFailsWhileDigestsRemain(t *testing.T) {
	dir, _ := storeDigests(t)
	path := filepath.Join(dir, datafolder.DigestsFile)
	obstacle := filepath.Join(path, "obstacle") // even root cannot remove a folder that has content
	if err := errors.Join(os.Remove(path), os.MkdirAll(obstacle, 0o700)); err != nil {
		t.Fatal(err)
	}
	if eraseNotes(t, dir) == nil {
		t.Fatal("the erasure reports success")
	}

	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	_, streamErr := relaytest.Start(t, dir).Owner().Stream(t.Context(), relaytest.Ref("notes"))
	_, fileErr := os.Stat(path)
	if !errors.Is(streamErr, admin.ErrNotFound) || !errors.Is(fileErr, fs.ErrNotExist) {
		t.Errorf("the next start has not completed the erasure: %v, %v", streamErr, fileErr)
	}
}

func TestBackupOmitsDigests(t *testing.T) {
	dir, _ := storeDigests(t)
	for _, encrypted := range []bool{false, true} {
		files, err := maintenance.BackupFiles(dir)(encrypted)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if file.Name == datafolder.DigestsFile {
				t.Error("a backup has the digests")
			}
		}
	}
}
