package relay_test

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// repair verifies and repairs the relay, and checks the counts of "photos".
func (r blobRelay) repair(request admin.RepairRequest, want admin.RepairedStream) admin.Repair {
	r.t.Helper()
	r.verify()
	result, err := r.owner.RepairBlobs(r.t.Context(), request)
	r.check(err)

	want.StreamRef = relaytest.Ref("photos")
	if diff := cmp.Diff([]admin.RepairedStream{want}, result.Streams); diff != "" {
		r.t.Errorf("sources %+v; streams (-want +got):\n%s", result.Sources, diff)
	}
	return result
}

// backUpTo backs up to a new folder, which becomes the plan's.
func (r blobRelay) backUpTo(p backup.Plan) (file string) {
	r.t.Helper()
	p.Folder = r.t.TempDir()
	r.check(r.PlanBackups(p, true))
	b, err := r.owner.BackUp(r.t.Context(), "", nil)
	r.check(err)
	return filepath.Join(p.Folder, b.Name)
}

func (r blobRelay) alter(path, old, replacement string) (content []byte) {
	r.t.Helper()
	content, err := os.ReadFile(path)
	r.check(err)
	content = bytes.Replace(content, []byte(old), []byte(replacement), 1)
	r.check(os.WriteFile(path, content, 0o600))
	return content
}

func (r blobRelay) wantFile(path string, want []byte) {
	r.t.Helper()
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		r.t.Errorf("%s has changed: %v", path, err)
	}
}

// copyOf returns the file that holds a blob of a backup.
func copyOf(file, data string) string {
	if copies, _ := filepath.Glob(filepath.Join(filepath.Dir(file), backup.BlobsFolder, "*", "*", blobID(data).String())); len(copies) > 0 {
		return copies[0]
	}
	return file
}

func TestRepair(t *testing.T) {
	t.Parallel()
	for _, incremental := range []bool{false, true} {
		r := startBlobRelay(t, t.TempDir(), relay.Options{})
		for _, data := range []string{"flipped", "removed", "both damaged", "only damaged"} {
			r.put(data, "200")
		}
		file := r.backUpTo(backup.Plan{Incremental: incremental})
		r.put("newer", "200")

		r.alter(r.file("flipped"), "f", "F")
		r.alter(r.file("both damaged"), "both", "Both")
		for _, data := range []string{"removed", "only damaged", "newer"} {
			r.check(os.Remove(r.file(data)))
		}
		r.alter(copyOf(file, "only damaged"), "only damaged", "only Damaged")
		inBackup := r.alter(copyOf(file, "both damaged"), "both damaged", "both Damaged")

		r.repair(admin.RepairRequest{}, admin.RepairedStream{Repaired: 2, Corrupt: 2, Missing: 1})
		r.wantListed("flipped", "removed")
		r.wantServed("flipped", "removed")
		r.want(r.do("GET", r.url("only damaged"), nil), "200 only Damaged")
		r.want(r.do("GET", r.url("both damaged"), nil), "200 Both damaged")
		r.wantWarnings(problem.BlobsLost)
		r.wantFile(copyOf(file, "both damaged"), inBackup)

		// Another relay's backup has them in another stream.
		other := startBlobRelay(t, t.TempDir(), relay.Options{})
		for _, data := range []string{"both damaged", "only damaged", "newer"} {
			other.put(data, "200")
		}
		foreign := filepath.Dir(other.backUpTo(backup.Plan{Incremental: incremental}))
		unplugged := filepath.Join(foreign, "unplugged")
		result := r.repair(admin.RepairRequest{Paths: []string{unplugged, foreign}}, admin.RepairedStream{Repaired: 3})
		if s := result.Sources[0]; s.Location != unplugged || s.Problem == "" {
			t.Errorf("first source = %+v, want a problem with %s", s, unplugged)
		}
		r.wantWarnings()
		if v := r.verify(); !v.Sound() || v.Blobs != 5 {
			t.Errorf("Verify = %+v, want 5 intact blobs", v)
		}
	}
}

func TestRepairBetweenBuckets(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "flipped", "removed", "only damaged")
	key, err := age.GenerateX25519Identity()
	r.check(err)

	offsite := bucketRelay{s3: buckettest.Start(t), blobRelay: r.blobRelay}
	r.check(r.PlanOffsite(backup.Plan{Bucket: offsite.s3.Config("backups"), Recipient: key.Recipient().String()}, true))
	_, err = r.Owner().BackUpOffsite(t.Context(), admin.Bucket{})
	r.check(err)

	offsite.s3.Put(offsite.key("only damaged"), []byte("only Damaged"))
	r.s3.Put(r.key("flipped"), []byte("Flipped"))
	r.s3.Delete(r.key("removed"))
	r.s3.Delete(r.key("only damaged"))

	before := offsite.s3.Objects("")
	r.repair(admin.RepairRequest{}, admin.RepairedStream{Repaired: 2, Corrupt: 1})
	r.wantServed("flipped", "removed")
	r.want(r.do("GET", r.url("only damaged"), nil), "200 only Damaged")
	if !maps.EqualFunc(before, offsite.s3.Objects(""), bytes.Equal) {
		t.Error("the repair has changed the backups")
	}

	// A restore from the bucket keeps the damaged copy too.
	dir := t.TempDir()
	restore := relay.Restore{Bucket: admin.Bucket(offsite.s3.Config("backups")), Identities: []byte(key.String()), Force: true}
	r.check(os.WriteFile(filepath.Join(dir, "settings.json"), []byte("{}"), 0o600))
	relaytest.Restore(t, restore, dir)
	restored := startBlobRelay(t, dir, relay.Options{})
	restored.wantListed("flipped", "removed")
	restored.want(restored.do("GET", restored.url("only damaged"), nil), "200 only Damaged")
}

// A copy that is damaged on both sides counts as lost until a sound one replaces it.
func TestBackupRechecksDamagedCopy(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	r.put("picture", "200")
	path := copyOf(r.backUpTo(backup.Plan{Incremental: true}), "picture")
	damaged := r.alter(path, "p", "P")
	r.alter(r.file("picture"), "e", "E")

	lost := func() int {
		b, err := r.owner.BackUp(t.Context(), "", nil)
		r.check(err)
		return b.LostBlobs
	}
	for runs := 0; lost() == 0; runs++ {
		if runs > 32 {
			t.Fatal("no backup has noticed the damage")
		}
	}
	if lost() != 1 {
		t.Error("the next backup takes the damaged copy for sound")
	}
	r.wantFile(path, damaged)

	r.put("picture", "200")
	if lost() != 0 {
		t.Error("the blob still counts as lost")
	}
	r.wantFile(path, []byte("picture"))
}
