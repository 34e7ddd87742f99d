package maintenance_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// alter replaces the first occurrence of old in a file.
func (r blobRelay) alter(path, old, replacement string) {
	r.Helper()
	data, err := os.ReadFile(path)
	r.must(err)
	if !bytes.Contains(data, []byte(old)) {
		r.Fatalf("%s lacks %q", path, old)
	}
	r.must(os.WriteFile(path, bytes.Replace(data, []byte(old), []byte(replacement), 1), 0o600))
}

func (r blobRelay) photoPath(s blobstore.Stream) string {
	return blobPath(filepath.Join(r.dir, "blobs"), s, "photo")
}

// wantDamaged checks that "photo" is corrupt with these bytes, and that "other" is intact.
func (r blobRelay) wantDamaged(s blobstore.Stream, want string) {
	r.Helper()
	for _, b := range r.want(map[string][]string{"album": {"(lost)", "other"}}) {
		if b.ID == blobID("photo") && (b.State != blobstore.Corrupt || b.Size != 5) {
			r.Errorf("record = %+v, want a corrupt blob of 5 bytes", b)
		}
	}
	if got, err := os.ReadFile(r.photoPath(s)); err != nil || string(got) != want {
		r.Errorf("the relay has %q, %v, want %q", got, err, want)
	}
}

// forceRestore checks that a restore needs force, and then forces it.
func (r blobRelay) forceRestore(file string) relay.Restored {
	r.Helper()
	if _, err := (relay.Restore{File: file}).Run(r.Context(), r.dir); !cause.Has[*relay.IncompleteError](err) {
		r.Errorf("without force: got %v, want an IncompleteError", err)
	}
	return relaytest.Restore(r.T, relay.Restore{File: file, Force: true}, r.dir)
}

func TestRestoreKeepsDamagedBlob(t *testing.T) {
	for _, incremental := range []bool{false, true} {
		from := newBlobRelay(t)
		album := from.put("album", "photo", "other")
		file := from.backUp(backup.Plan{Incremental: incremental})
		damaged := file
		if incremental {
			damaged = blobPath(filepath.Join(filepath.Dir(file), backup.BlobsFolder), album, "photo")
		}
		from.alter(damaged, "photo", "phOto")

		to := newBlobRelay(t)
		if done := to.forceRestore(file); done.DamagedFile == incremental || len(done.LackingBlobs) != 1 {
			t.Errorf("incremental %t: got %+v, want one stream that lacks blobs", incremental, done)
		}
		to.wantDamaged(album, "phOto")

		// The relay's own copy stays, whether it is damaged elsewhere or sound.
		to.alter(to.photoPath(album), "phOto", "Photo")
		to.forceRestore(file)
		to.wantDamaged(album, "Photo")

		if done := relaytest.Restore(t, relay.Restore{File: file, Force: true}, from.dir); len(done.LackingBlobs) > 0 {
			t.Errorf("incremental %t: %v lacks blobs", incremental, done.LackingBlobs)
		}
		from.want(map[string][]string{"album": {"other", "photo"}})
	}
}

// The checksum of the file confirms nothing, even if the relay has the damaged blob.
func TestDamagedFileNeedsForce(t *testing.T) {
	r := newBlobRelay(t)
	r.put("album", "photo")
	file := r.backUp(backup.Plan{})
	r.alter(file, "photo", "phOto")
	if done := r.forceRestore(file); !done.DamagedFile {
		t.Error("the damage is not reported")
	}
}

func TestForceRefusesOtherDamage(t *testing.T) {
	from := newBlobRelay(t)
	key, err := age.GenerateX25519Identity()
	from.must(err)
	from.put("album", "photo")

	entries := from.backUp(backup.Plan{})
	from.alter(entries, "photo", "phOto")
	from.alter(entries, "entry", "enTry")

	files := from.backUp(backup.Plan{})
	from.alter(files, "keys.json", "kEys.json")

	encrypted := from.backUp(backup.Plan{Recipient: key.Recipient().String()})
	data, err := os.ReadFile(encrypted)
	from.must(err)
	data[len(data)-200] ^= 1
	from.must(os.WriteFile(encrypted, data, 0o600))

	for _, file := range []string{entries, files, encrypted} {
		dir := filepath.Join(t.TempDir(), "data")
		_, err := relay.Restore{File: file, Identities: []byte(key.String()), Force: true}.Run(t.Context(), dir)
		if _, statErr := os.Stat(dir); !cause.Has[*archive.CorruptError](err) || statErr == nil {
			t.Errorf("%s: got %v, want a CorruptError and no data folder", file, err)
		}
	}
}

// A report of damage would make the owner distrust a sound file, and its disk.
func TestNewerArchiveIsNoDamage(t *testing.T) {
	r := newBlobRelay(t)
	r.put("album", "photo")
	file := r.backUp(backup.Plan{})
	r.alter(file, "ARCHIVE\x03", "ARCHIVE\x06")
	r.alter(file, `"made"`, `"next"`)
	data, err := os.ReadFile(file)
	r.must(err)

	_, restoreErr := relay.Restore{File: file, Force: true}.Run(t.Context(), filepath.Join(t.TempDir(), "data"))
	importErr := r.load(data)
	for _, err := range []error{restoreErr, importErr} {
		if cause.Has[*archive.CorruptError](err) || !strings.Contains(cause.Text(err), "update Hearth") {
			t.Errorf("got %v, want only the advice to update", err)
		}
	}
	if !cause.Has[*admin.ImportError](importErr) {
		t.Errorf("got %v, want an ImportError", importErr)
	}
}

func TestArchivesCarryDamagedBlob(t *testing.T) {
	from := newBlobRelay(t)
	album := from.put("album", "photo", "other")
	from.alter(from.photoPath(album), "photo", "phO")

	for _, incremental := range []bool{false, true} {
		to := newBlobRelay(t)
		if to.forceRestore(from.backUp(backup.Plan{Incremental: incremental})).DamagedFile {
			t.Error("a backup that was written with a damaged blob counts as damaged itself")
		}
		to.wantDamaged(album, "phO")
	}

	file := from.export("album")
	from.wantDamaged(album, "phO") // the export has reported it

	to := newBlobRelay(t)
	to.must(to.load(file))
	to.wantDamaged(album, "phO")

	// An import replaces no copy by a damaged one, and notices a sound one.
	to.alter(to.photoPath(album), "phO", "Photo")
	to.must(to.load(file))
	to.wantDamaged(album, "Photo")

	to.alter(to.photoPath(album), "Photo", "photo")
	to.must(to.load(file))
	to.want(map[string][]string{"album": {"other", "photo"}})
}

// An import refuses a file that has changed, and names the way to read it.
func TestDamagedExport(t *testing.T) {
	from := newBlobRelay(t)
	album := from.put("album", "photo", "other")
	data := bytes.Replace(from.export("album"), []byte("photo"), []byte("phOto"), 1)

	to := newBlobRelay(t)
	if refusal, ok := errors.AsType[*admin.ImportError](to.load(data)); !ok || !strings.Contains(refusal.Advice, "restore --force") {
		t.Errorf("got %v, want advice to restore the file", refusal)
	}

	file := filepath.Join(t.TempDir(), "album.hearth")
	to.must(os.WriteFile(file, data, 0o600))
	to.forceRestore(file)
	to.wantDamaged(album, "phOto")
}
