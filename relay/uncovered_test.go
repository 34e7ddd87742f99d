package relay_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"filippo.io/age"

	"hearth/internal/admin"
	"hearth/internal/recovery"
	"hearth/relay"
	"hearth/relay/backup"
)

func TestUncoveredFolders(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	newKey := func() string {
		key, err := age.GenerateX25519Identity()
		r.check(err)
		r.check(r.PlanBackups(backup.Plan{Recipient: key.Recipient().String()}, false))
		return key.Recipient().String()
	}
	addFolder := func(stream string) {
		r.Append(t, stream, 0, []byte("x"))
		r.path = "/blobs/v1/streams/" + stream + "/" + r.Stream(t, stream).Identity
		r.put("content", "200")
	}
	seal := func(key, stream, identityOf string, from ...string) {
		identity, err := hex.DecodeString(r.Stream(t, identityOf).Identity)
		r.check(err)
		e := recovery.Entry{Recipient: key, Name: "any", Stream: stream, Identity: [16]byte(identity), From: from, Sealed: []byte("sealed")}
		r.Append(t, recovery.Stream, 0, []byte("no entry"), e.Encode())
	}
	want := func(names ...string) []admin.UncoveredFolder {
		t.Helper()
		p, err := r.owner.Protection(t.Context(), admin.ProtectionQuery{Recheck: true})
		r.check(err)
		if !slices.EqualFunc(p.Uncovered, names, func(f admin.UncoveredFolder, name string) bool { return f.Folder == name }) {
			t.Fatalf("got %+v, want %q", p.Uncovered, names)
		}
		return p.Uncovered
	}

	addFolder("photos")
	addFolder("xn--bcher-kva")
	want() // setting up backups comes first

	_, err := r.owner.BackUp(t.Context(), "", nil)
	r.check(err)
	want("Photos", "Bücher")

	key := newKey()
	seal(key, "photos", "photos")
	seal(key, "xn--bcher-kva", "photos") // as of an erased stream
	want("Bücher")

	key = newKey()
	want("Photos", "Bücher")

	addFolder("pictures")
	seal(key, "pictures", "pictures", "photos")
	addFolder("xn--bcher-kva--2")
	shown := want("Bücher")

	addFolder("taxes")
	unknown := admin.UncoveredFolder{StreamName: admin.StreamName{Space: "default", Name: "unknown"}}
	r.wantError(r.owner.DeclineRecovery(t.Context(), append(shown, unknown)), `"unknown"`)
	want("Taxes", "Bücher")

	r.check(r.owner.DeclineRecovery(t.Context(), shown))
	r.check(r.owner.DeclineRecovery(t.Context(), want("Taxes")))
	want()
}
