package relay_test

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"hearth/internal/data/foldername"
	"hearth/internal/testutil/mounttest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

func (r blobRelay) newKey() string {
	key, err := age.GenerateX25519Identity()
	r.check(err)
	return key.Recipient().String()
}

func (r blobRelay) addFolder(t *testing.T, stream string) {
	r.Append(t, stream, 0, []byte("x"))
	r.path = "/blobs/v1/streams/" + stream + "/" + r.Stream(t, stream).Identity
	r.put("content", "200")
}

func (r blobRelay) wrap(t *testing.T, key, stream, identityOf string, from ...string) {
	identity, err := hex.DecodeString(r.Stream(t, identityOf).Identity)
	r.check(err)
	name := foldername.Display(stream)
	if len(from) > 0 { // a folder keeps its name in a move
		name = foldername.Display(from[0])
	}
	e := recovery.Entry{Recipient: key, Name: name, Stream: stream, Identity: [16]byte(identity), From: from, Wrapped: []byte("wrapped")}
	r.Append(t, admin.RecoveryStream, 0, []byte("no entry"), e.Encode())
}

func (r blobRelay) announce(t *testing.T, stream string) {
	identity, err := hex.DecodeString(r.Stream(t, stream).Identity)
	r.check(err)
	e := recovery.Entry{Name: foldername.Display(stream), Stream: stream, Identity: [16]byte(identity)}
	r.Append(t, admin.RecoveryStream, 0, e.Encode())
}

func TestUncoveredFolders(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	newKey := func() string {
		key := r.newKey()
		r.check(r.PlanBackups(backup.Plan{Recipient: key}, false))
		return key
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

	r.addFolder(t, "photos")
	r.addFolder(t, "xn--bcher-kva")
	want("Photos", "Bücher")

	_, err := r.owner.BackUp(t.Context(), "", nil)
	r.check(err)
	want("Photos", "Bücher")

	key := newKey()
	r.wrap(t, key, "photos", "photos")
	r.wrap(t, key, "xn--bcher-kva", "photos") // as of an erased stream
	want("Bücher")

	key = newKey()
	want("Photos", "Bücher")

	r.addFolder(t, "pictures")
	r.wrap(t, key, "pictures", "pictures", "photos")
	r.addFolder(t, "xn--bcher-kva--2")
	shown := want("Bücher")

	r.addFolder(t, "taxes")
	unknown := admin.UncoveredFolder{Space: "default", Name: "unknown"}
	r.wantError(r.owner.DeclineRecovery(t.Context(), append(shown, unknown)), `"unknown"`)
	want("Taxes", "Bücher")

	r.check(r.owner.DeclineRecovery(t.Context(), shown))
	r.check(r.owner.DeclineRecovery(t.Context(), want("Taxes")))
	want()

	newKey()
	want("Photos") // in the stream pictures

	r.Append(t, "app", 0, []byte("x"))
	r.Append(t, "old", 0, []byte("x"))
	r.announce(t, "old")
	want("Photos", "Old")
	r.check(r.PlanBackups(backup.Plan{}, false))
	want("Photos", "Old")
}

func TestProtectionWaitsForKeys(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	plan := backup.Plan{Folder: mounttest.OtherDisk(t), Every: 24 * time.Hour, Keep: 1, Incremental: true}
	r.check(r.PlanBackups(plan, true))
	want := func(text string) {
		t.Helper()
		p, err := r.owner.Protection(t.Context(), admin.ProtectionQuery{Recheck: true})
		r.check(err)
		if !strings.Contains(p.Summary, text) || p.Protected != (text == "Protected") {
			t.Fatalf("got %+v, want %q", p, text)
		}
	}
	backUp := func() {
		t.Helper()
		_, err := r.owner.BackUp(t.Context(), "", nil)
		r.check(err)
		want("Protected")
	}

	r.addFolder(t, "work")
	backUp()
	plan.Recipient = r.newKey()
	r.check(r.PlanBackups(plan, false))
	want("not encrypted to the recovery file yet")
	backUp()

	r.wrap(t, plan.Recipient, "work", "work")
	want("does not open “Work” in the last backup")
	backUp()

	// Neither a second entry nor a folder that the backup lacks is a gap.
	r.wrap(t, plan.Recipient, "work", "work")
	r.addFolder(t, "photos")
	r.wrap(t, plan.Recipient, "photos", "photos")
	want("Protected")

	// A folder of format 1 has no blobs. An entry without a key covers nothing.
	r.Append(t, "old", 0, []byte("x"))
	r.announce(t, "old")
	backUp()
	r.wrap(t, plan.Recipient, "old", "old")
	want("does not open “Old” in the last backup")
	backUp()

	for _, plan.Recipient = range []string{r.newKey(), ""} {
		plan.Unencrypted = plan.Recipient == ""
		r.check(r.PlanBackups(plan, false))
		want("needs the earlier recovery file")
		backUp()
	}
}

// The owner is not asked to cover an app's stream, until a folder may be in its space.
func TestAppSpaceNeedsNoCover(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	key, err := r.owner.AddKey(t.Context(), admin.KeyRequest{Name: "notes", Space: "notes"})
	r.check(err)
	send := func(method, path, body, agent string) {
		t.Helper()
		got := r.do(method, path, strings.NewReader(body), "Authorization", "Bearer "+key.Secret, "Content-Type", protocol.MediaType, "User-Agent", agent)
		if !strings.HasPrefix(got, "200") {
			t.Fatalf("%s %s: %q", method, path, got)
		}
	}
	uncovered := func() int {
		p, err := r.owner.Protection(t.Context(), admin.ProtectionQuery{Recheck: true})
		r.check(err)
		return len(p.Uncovered)
	}

	batch := string(protocol.Batch{Entries: protocol.NewEntries([]byte("x"))}.Append(nil))
	send(http.MethodPost, "/v1/streams/list/entries", batch, "app")
	stream, err := r.owner.Stream(t.Context(), admin.StreamRef{Space: "notes", Name: "list"})
	r.check(err)
	send(http.MethodPut, fmt.Sprintf("/blobs/v1/streams/list/%s/%s", stream.Identity, blobID("snapshot")), "snapshot", "app")
	_, err = r.owner.BackUp(t.Context(), "", nil)
	r.check(err)
	if n := uncovered(); n != 0 {
		t.Errorf("%d uncovered folders, want none", n)
	}

	send(http.MethodPost, "/v1/streams/list/entries", batch, admin.SyncUserAgent)
	relaytest.Eventually(t, "the stream to count as a folder", func() bool { return uncovered() == 1 })
}
