package restore

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/bucket/buckettest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
)

func (h *home) locate(r computer.RestoreRequest) (Source, error) {
	return Locate(h.Context(), h.reader.folder, r)
}

func (h *home) wantSource(r computer.RestoreRequest, prefix string, notes ...string) {
	h.Helper()
	s, err := h.locate(r)
	if err != nil || !strings.HasPrefix(s.Location(), prefix) || !backup.HasBackupSuffix(s.Location()) || len(s.Notes()) != len(notes) {
		h.Fatalf("got %s, %q, %v; want %s, %q", s.Location(), s.Notes(), err, prefix, notes)
	}
	for i, note := range notes {
		if !strings.Contains(s.Notes()[i], note) {
			h.Errorf("got the note %q, want %q", s.Notes()[i], note)
		}
	}
}

func TestFolderMeansItsNewestBackup(t *testing.T) {
	h := newHome(t)
	r := h.backUp(backup.Plan{})
	first := backup.Newest(r.File)
	h.backUp(backup.Plan{Folder: r.File})
	second := backup.Newest(r.File)
	h.wantSource(r, second)

	h.must(os.Truncate(second, 10))
	h.wantSource(r, first, filepath.Base(second)+" is damaged")
	if c := h.check(r); c.Sound() {
		t.Errorf("got %+v, want the damage of the newest backup", c)
	}

	h.must(os.Remove(filepath.Join(r.File, "hearth-backups.json")))
	h.wantSource(r, second, "is damaged or missing")
	_, err := h.reader.CheckBackup(t.Context(), r, nil)
	h.wantError(err, "The best other backup is "+first)

	_, err = h.locate(computer.RestoreRequest{File: t.TempDir()})
	h.wantError(err, "has no backups")
}

func TestCopyOfBucketIsBackupFolder(t *testing.T) {
	h := newHome(t)
	h.covered("notes", "Notes", files{"a": "1"})
	server := buckettest.Start(t)
	h.backUpOffsite(server)

	copied := t.TempDir()
	for name, data := range server.Objects("hearth/") {
		h.write(copied, files{name: string(data)})
	}

	dir := t.TempDir()
	h.get(computer.RestoreRequest{File: copied, RecoveryFile: h.key}, computer.BackupSelection{}, dir)
	h.wantFiles(dir, files{"Notes/a": "1"})
}

func TestPlacesOfRecoveryFile(t *testing.T) {
	h := newHome(t)
	r := computer.RestoreRequest{RecoveryFile: h.key}
	_, err := h.locate(r)
	h.wantError(err, "does not say where the backups are")

	notes := h.covered("notes", "Notes", files{"a": "1"})
	server := buckettest.Start(t)
	folder := h.backUp(backup.Plan{}).File
	h.change(notes, files{"b": "2"})
	address := h.backUpOffsite(server).Bucket.URL
	_, err = recovery.Update(h.key, recovery.Places{Folder: folder, Bucket: address, Endpoint: server.URL})
	h.must(err)
	h.wantSource(r, folder, "credentials are missing")

	r.Bucket = admin.Bucket{KeyID: buckettest.KeyID, Secret: buckettest.Secret}
	h.wantSource(r, address)
	h.change(notes, files{"c": "3"})
	h.backUp(backup.Plan{Folder: folder})
	h.wantSource(r, folder)

	// The file supplies the endpoint of its bucket, and the prefix is found.
	named := r
	named.Bucket.URL = "s3://" + buckettest.Name
	h.wantSource(named, address)

	h.must(os.RemoveAll(folder))
	h.wantSource(r, address, "does not exist on this computer")
	if _, err := h.locate(computer.RestoreRequest{RecoveryFile: h.key}); !errors.Is(err, computer.ErrNoBucketKey) {
		t.Errorf("got %v, want the missing key", err)
	}

	// A new, empty relay has the same backup folder. The times of backups are in seconds.
	time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
	h.startRelay()
	h.must(os.Mkdir(folder, 0o700))
	h.backUp(backup.Plan{Folder: folder})
	_, err = h.locate(r)
	offer, ok := errors.AsType[*computer.ChoiceError](err)
	if !ok || !errors.Is(err, backup.ErrSeveralDatabases) || len(offer.Choices) != 2 {
		t.Fatalf("got %v, want a choice of two", err)
	}
	h.wantSource(offer.Choices[0].Request, folder)
	h.wantSource(offer.Choices[1].Request, address)
}

func TestOnlyPlaceGivesItsCause(t *testing.T) {
	h := newHome(t)
	const address = "s3://family/hearth"
	_, err := recovery.Update(h.key, recovery.Places{Bucket: address, Endpoint: buckettest.Start(t).URL})
	h.must(err)

	_, err = h.locate(computer.RestoreRequest{RecoveryFile: h.key})
	if !errors.Is(err, computer.ErrNoBucketKey) || strings.Contains(err.Error(), h.key) {
		t.Errorf("got %v, want only the missing key", err)
	}
}

func TestStoredKeyStaysWithItsEndpoint(t *testing.T) {
	h := newHome(t)
	own := buckettest.Start(t)
	r := h.backUpOffsite(own)
	r.Bucket = admin.Bucket{URL: r.Bucket.URL, Endpoint: own.URL}

	other := buckettest.Start(t)
	var requests atomic.Int64
	other.Intercept(func(http.ResponseWriter, *http.Request) bool { requests.Add(1); return false })
	_, err := recovery.Update(h.key, recovery.Places{Bucket: r.Bucket.URL, Endpoint: other.URL})
	h.must(err)

	secrets := fmt.Sprintf(`"automations": {"secrets": {"offsite_key_id": %q, "offsite_secret": %q}}`, buckettest.KeyID, buckettest.Secret)
	h.write(h.reader.folder, files{"settings.json": "{" + secrets + "}"})
	h.wantSource(r, r.Bucket.URL)

	h.write(h.reader.folder, files{"settings.json": fmt.Sprintf(`{"offsite_bucket": %q, "offsite_endpoint": %q, %s}`, r.Bucket.URL, own.URL, secrets)})
	h.wantSource(r, r.Bucket.URL)

	for _, b := range []admin.Bucket{{}, {URL: r.Bucket.URL, Endpoint: other.URL}, {URL: r.Bucket.URL + "/x.backup", Endpoint: other.URL}} {
		_, err := h.reader.ListBackup(t.Context(), computer.RestoreRequest{RecoveryFile: h.key, Bucket: b}, nil)
		h.wantError(err, "the stored bucket key is for another endpoint")
	}
	if n := requests.Load(); n > 0 {
		t.Errorf("the other server got %d requests", n)
	}
}

func TestStaleTemporaryDataIsRemoved(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	t.Setenv("TMP", os.Getenv("TMPDIR"))
	h := home{T: t}

	var dirs [3]*tempDir // in use, left by a crash, and the next
	for i := range dirs {
		d, err := newTempDir()
		h.must(err)
		defer d.remove()
		dirs[i] = d

		earlier := time.Now().Add(-time.Hour)
		h.must(os.Chtimes(d.lock.Path(), earlier, earlier))
		if i == 1 {
			h.must(d.lock.Unlock())
		}
	}

	for i, d := range dirs {
		if _, err := os.Stat(d.path); (err != nil) != (i == 1) {
			t.Errorf("directory %d: %v", i, err)
		}
	}
}

func TestNoteOfMoveIsOnlyText(t *testing.T) {
	h := newHome(t)
	server := buckettest.Start(t)
	r := h.backUpOffsite(server)

	other := buckettest.Start(t)
	other.Intercept(func(http.ResponseWriter, *http.Request) bool {
		t.Error("the address in the note was accessed")
		return false
	})
	address := "s3://home/r at " + other.Config("r").Endpoint

	for content, notes := range map[string][]string{
		`{"to": "` + address + `"}`:                    {address},
		`{"to": "a\nb"}`:                               {`“a\nb”`},
		`{"to": "` + strings.Repeat("x", 1000) + `"}`:  {"x…”"},
		`{"to": "` + strings.Repeat("x", 1<<20) + `"}`: nil,
		`{"to": `: nil,
	} {
		server.Put("hearth/hearth-moved.json", []byte(content))
		h.wantSource(r, r.Bucket.URL, notes...)
		if c := h.check(r); len(c.Moved) != len(notes) {
			t.Errorf("the check has the notes %q, want %q", c.Moved, notes)
		}
	}
}
