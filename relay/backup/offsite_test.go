package backup_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/internal/bucket"
	"hearth/internal/testutil/needtest"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// A backup that stops at any request leaves a restorable bucket, and the next one resumes.
func TestOffsiteInterrupted(t *testing.T) {
	needtest.Long(t, "stops a backup at each request")
	t.Parallel()
	s := newSite(t, newProvider(t), 1)
	old := s.put(100)
	s.backUp()

	for stopAt := int64(1); ; stopAt++ {
		s.delete(old)
		old = s.put(100)

		var requests atomic.Int64
		s.setFault(func(w http.ResponseWriter, r *http.Request) bool { return requests.Add(1) >= stopAt && refuse(w, r) })
		k, err := s.mgr.BackUp(t.Context(), "", nil)
		s.setFault(nil)
		if newest := s.wantRestorable(""); err == nil && newest != k.Name {
			t.Fatalf("request %d: the newest backup is %s, want %s", stopAt, newest, k.Name)
		}

		k = s.backUp()
		s.wantRestorable(k.Name)
		var uploads int
		s.locked(func() { uploads = s.uploads[s.key(old)] })
		// The owner, the marker, the backup, its list, the blob and the marker of the blobs.
		if objects := s.names(""); uploads != 1 || len(objects) != 6 || !s.hasOnlyListing() {
			t.Fatalf("request %d: %d uploads of the blob, objects %q, files %q", stopAt, uploads, objects, names(t, s.dir))
		}
		if requests.Load() < stopAt {
			return
		}
	}
}

// Attempts that cannot store their list do not displace the older backups.
func TestOffsiteListRefused(t *testing.T) {
	s := newSite(t, newProvider(t), 2)
	s.put(10)
	want := s.backUp().Name
	s.setFault(func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, ".blobs") && refuse(w, r)
	})
	s.wantFailure(s.mgr, "not now")
	if got := s.names(".age"); !slices.Equal(got, []string{want}) {
		t.Errorf("backups = %q, want only %s", got, want)
	}
}

// damagedSource reports a stream as corrupt.
type damagedSource struct{ *sqlite.Store }

func (damagedSource) Damaged() []*store.CorruptError {
	return []*store.CorruptError{{Space: "default", Name: "notes"}}
}

// The bucket shows no setting, key or name, not even of a corrupt stream, whose older backups stay.
func TestOffsiteUnreadable(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	s.put(10)
	s.backUp()

	m := s.maker(relayID, "original")
	m.Source = damagedSource{s.db}
	mgr := backup.NewManager(m, s.plan, discard(), nil)
	backUp(t, mgr, "")
	if kept := mgr.State().Kept; len(kept) != 2 || len(kept[0].Lacking) == 0 {
		t.Errorf("kept = %+v, want an incomplete and a complete backup", kept)
	}

	for name, data := range s.Objects(prefix) {
		for _, text := range []string{"notes", "photos", "default", "private setting", s.plan.Bucket.Secret, s.plan.Bucket.KeyID} {
			if strings.Contains(name+string(data), text) {
				t.Errorf("%s shows %q", name, text)
			}
		}
	}

	s.plan.Recipient = ""
	if err := s.mgr.Change(s.plan, false); err == nil {
		t.Error("a plan without encryption was accepted")
	}
}

// A hundred backups reread each copy once, and replace the damaged ones. A listing finds the
// missing and truncated ones at once.
func TestOffsiteRecheck(t *testing.T) {
	needtest.Long(t, "makes 100 backups")
	t.Parallel()
	s := newSite(t, newProvider(t), 1)
	sound, flipped, truncated, deleted := s.put(50), s.put(50), s.put(50), s.put(50)
	s.backUp()
	s.Put(s.key(truncated), []byte("short"))
	s.Delete(s.key(deleted))
	if k := s.backUp(); k.CopiedBytes != 100 {
		t.Errorf("copied %d bytes, want 100", k.CopiedBytes)
	}

	s.Put(s.key(flipped), make([]byte, 50))
	s.locked(func() { clear(s.reads) })
	for range 100 {
		s.backUp()
	}
	s.locked(func() {
		for key, n := range s.reads {
			if strings.HasSuffix(key, ".age") {
				t.Errorf("%s was read %d times", key, n)
			}
		}
		if s.reads[s.key(sound)] != 1 || s.uploads[s.key(sound)] != 1 || s.uploads[s.key(flipped)] != 2 {
			t.Errorf("reads = %v, uploads = %v", s.reads, s.uploads)
		}
	})
	s.wantRestorable("")
}

func TestOffsitePrune(t *testing.T) {
	s := newSite(t, newProvider(t), 2)
	first := s.put(10)
	s.backUp()
	s.delete(first)
	second := s.put(10)
	older := s.backUp()
	if !s.has(first) {
		t.Fatal("a blob of a kept backup was deleted")
	}

	list := s.Objects(prefix)[older.Name+".blobs"]
	s.Put(prefix+older.Name+".blobs", bytes.ToUpper(list))
	s.backUp()
	if note := s.mgr.State().Note; !s.has(first) || !strings.Contains(note, "corrupt") {
		t.Fatalf("with a corrupt list: has blob = %t, note = %q", s.has(first), note)
	}

	// To keep a backup for good, the owner renames it and leaves its list.
	s.Put(prefix+older.Name+".blobs", list)
	s.Put(prefix+"wedding.backup.age", s.Objects(prefix + older.Name)[""])
	s.Delete(prefix + older.Name)
	s.delete(second)
	s.put(10)
	for range 3 {
		s.backUp()
	}
	s.wantRestorable("wedding.backup.age")
	if state := s.mgr.State(); s.has(first) || len(state.Kept) != 2 || len(s.names(".age")) != 3 || state.Note != "" {
		t.Errorf("objects = %q, state = %+v", s.names(""), state)
	}
}

// A server that lists the new backup late does not get its blobs deleted.
func TestOffsiteStaleListing(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	s.put(10)
	var committed atomic.Bool
	s.setFault(func(w http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, ".blobs") {
			committed.Store(true)
		}
		stale := committed.Load() && r.URL.Query().Get("prefix") == prefix
		if stale {
			fmt.Fprint(w, "<ListBucketResult></ListBucketResult>")
		}
		return stale
	})
	s.backUp()
	s.setFault(nil)
	s.wantRestorable("")
}

// Daily backups under a lock of 30 days succeed, and the bucket stops growing.
func TestOffsiteRetentionLock(t *testing.T) {
	needtest.Long(t, "makes a year of backups")
	t.Parallel()
	const lockDays = 30
	days := 365
	if needtest.Sampled() {
		days = 3 * lockDays
	}

	s := newSite(t, newProvider(t), 7)
	s.locked(func() { s.lockDays = lockDays })
	s.put(10)
	daily := s.put(10)
	for day := range days {
		s.locked(func() { s.day = day })
		s.delete(daily)
		daily = s.put(10)
		s.backUp()

		// Each day adds a backup, its list, a blob and a marker.
		if n := len(s.names("")); n > 4*(lockDays+2) {
			t.Fatalf("day %d: %d objects: %q", day, n, s.names(""))
		}
	}

	state := s.mgr.State()
	if len(state.Kept) != lockDays || state.Note != bucket.RetainedNote || state.Failed != nil {
		t.Errorf("%d backups, note %q, failure %v", len(state.Kept), state.Note, state.Failed)
	}
	for _, k := range state.Kept {
		s.wantRestorable(k.Name)
	}
}

// A damaged copy that a lock protects is reported until it can be replaced.
func TestOffsiteLockedDamage(t *testing.T) {
	needtest.Long(t, "makes up to 100 backups")
	t.Parallel()
	s := newSite(t, newProvider(t), 1)
	s.locked(func() { s.lockDays = 1 })
	id := s.put(10)
	s.backUp()

	s.Put(s.key(id), make([]byte, 10))
	for runs := 1; runs < 100 && s.backUp().LostBlobs == 0; {
		runs++
	}
	for range 2 {
		if k := s.backUp(); k.LostBlobs != 1 {
			t.Fatalf("lost blobs = %d, want 1", k.LostBlobs)
		}
	}

	s.locked(func() { s.day++ })
	s.backUp()
	s.wantRestorable("")
}

// A full bucket keeps its backups and what was uploaded. Keeping fewer backups makes room.
func TestOffsiteFull(t *testing.T) {
	const size = 100_000
	s := newSite(t, newProvider(t), 3)
	old := s.put(2 * size)
	s.backUp()
	s.delete(old)
	s.put(10)
	newest := s.backUp()

	s.locked(func() { s.quota = s.size() + size + 10 })
	pending := s.put(size)
	for range 2 {
		if _, err := s.mgr.BackUp(t.Context(), "", nil); !errors.Is(err, bucket.ErrFull) {
			t.Fatalf("got %v, want a full bucket", err)
		}
	}
	if got := s.wantRestorable(""); got != newest.Name || !s.has(old) {
		t.Fatalf("objects = %q", s.names(""))
	}

	s.plan.Keep = 1
	s.must(s.mgr.Change(s.plan, false))
	s.wantRestorable(s.backUp().Name)
	s.locked(func() {
		if n := s.uploads[s.key(pending)]; n != 1 {
			t.Errorf("%d uploads of the blob, want 1", n)
		}
	})
}

func TestOffsiteChangeDuringUpload(t *testing.T) {
	other := newSite(t, newProvider(t), 1).plan
	for name, c := range map[string]struct {
		change func(*backup.Plan)
		want   int // backups; 1 if the second is canceled
	}{
		"limit":        {func(p *backup.Plan) { p.Limit = 1e6 }, 0},
		"interval":     {func(p *backup.Plan) { p.Every *= 2 }, 0},
		"keep more":    {func(p *backup.Plan) { p.Keep = 5 }, 2},
		"schedule off": {func(p *backup.Plan) { p.Every = 0 }, 1},
		"recipient":    {func(p *backup.Plan) { p.Recipient = other.Recipient }, 1},
		"bucket":       {func(p *backup.Plan) { p.Folder, p.Bucket = other.Folder, other.Bucket }, 1},
		"removed":      {func(p *backup.Plan) { p.Folder, p.Bucket = "", bucket.Config{} }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, newProvider(t), 1)
			s.backUp() // before the schedule, so that the next backup replaces it
			s.plan.Every = day
			s.must(s.mgr.Change(s.plan, true))

			s.put(10)
			plan := s.plan
			c.change(&plan)
			s.during(func() {
				if _, err := s.mgr.BackUp(t.Context(), "", nil); !errors.Is(err, backup.ErrRunning) {
					t.Errorf("second backup: got %v, want ErrRunning", err)
				}
				if err := s.mgr.Change(plan, false); err != nil {
					t.Error(err)
				}
			})

			_, err := s.mgr.BackUp(t.Context(), "", nil)
			if canceled := c.want == 1; (err != nil) != canceled || canceled && !strings.Contains(err.Error(), "settings changed") {
				t.Errorf("unexpected result %v", err)
			}
			if state := s.mgr.State(); state.Failed != nil || state.Running || len(s.names(".age")) != max(c.want, 1) {
				t.Errorf("state = %+v, objects = %q", state, s.names(""))
			}
			s.wantRestorable("")
		})
	}
}

// Uploads do not hold off the deletion of blobs, and survive it.
func TestOffsiteDeletionDuringUpload(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	var pinned atomic.Bool
	m := s.maker(relayID, "original")
	m.PinBlobs = func() func() {
		pinned.Store(true)
		return func() { pinned.Store(false) }
	}
	s.mgr = backup.NewManager(m, s.plan, discard(), nil)

	var ids []protocol.BlobID
	for range 10 {
		ids = append(ids, s.put(10))
	}
	s.setFault(func(_ http.ResponseWriter, r *http.Request) bool {
		if pinned.Load() && (isBlobUpload(r) || strings.HasSuffix(r.URL.Path, ".age")) {
			t.Errorf("deletions wait for %s", r.URL.Path)
		}
		if isBlobUpload(r) {
			_, _ = s.blobs.Delete(t.Context(), s.stream, ids[1:]) // the size of the backup shows a failure
		}
		return false
	})
	if k := s.backUp(); k.LostBlobs != 0 || k.BlobBytes != 10 {
		t.Errorf("unexpected backup %+v", k)
	}
	s.wantRestorable("")
}

func TestOffsiteOwners(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	s.put(10)
	s.backUp()
	before := s.Objects(prefix)

	other := s.maker("another", "elsewhere")
	other.Source = newStore(t)
	stranger, twin := backup.NewManager(other, s.plan, discard(), nil), s.manager("copy")
	s.wantFailure(stranger, "another relay")
	s.wantFailure(twin, "another copy")
	if err := stranger.TakeOver(t.Context(), s.plan.Bucket); !errors.Is(err, bucket.ErrOtherRelay) {
		t.Errorf("takeover by another relay: %v", err)
	}
	if !maps.EqualFunc(before, s.Objects(prefix), bytes.Equal) {
		t.Fatal("the bucket has changed")
	}

	s.Delete(prefix + "hearth-owner.json")
	s.wantFailure(stranger, "another relay")
	newest := s.backUp()

	s.put(10)
	s.during(func() {
		if err := twin.TakeOver(t.Context(), s.plan.Bucket); err != nil {
			t.Error(err)
		}
	})
	s.wantFailure(s.mgr, "another copy")
	if got, state := s.wantRestorable(""), twin.State(); got != newest.Name || state.Failed != nil || len(state.Kept) != 1 {
		t.Errorf("newest = %s, state = %+v", got, state)
	}
	if k := backUp(t, twin, ""); k.CopiedBytes != 0 {
		t.Errorf("the new owner copied %d bytes", k.CopiedBytes)
	}

	s.must(s.mgr.TakeOver(t.Context(), s.plan.Bucket))
	s.backUp()
	s.wantFailure(twin, "another copy")
}

// foreignStore is a content bucket that awaits a takeover.
type foreignStore struct{ blobstore.Store }

func (foreignStore) Check(context.Context) error {
	return fmt.Errorf("%w: %w", blobstore.ErrOffline, bucket.ErrOtherCopy)
}

// The failure that such a store causes is not one of the destination, which would end it.
func TestForeignContent(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	s.put(10)
	m := s.maker(relayID, "original")
	m.Blobs = foreignStore{m.Blobs}
	for _, p := range []backup.Plan{s.plan, s.local.State().Plan} {
		p.Unencrypted = p.Recipient == ""
		mgr := backup.NewManager(m, p, discard(), nil)
		s.wantFailure(mgr, "another copy")
		mgr.Refresh()
		if mgr.State().Failed == nil {
			t.Errorf("%s: the failure was cleared", p.Folder)
		}
	}
}

// Another bucket than the plan's is not pruned, and does not affect the status.
func TestOffsiteOnce(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	c := s.plan.Bucket
	s.must(s.mgr.Change(backup.Plan{Keep: 1, Incremental: true, Recipient: s.plan.Recipient}, false))
	for range 2 {
		_, err := s.mgr.BackUpToBucket(t.Context(), c)
		s.must(err)
	}

	s.setFault(refuse)
	_, err := s.mgr.BackUpToBucket(t.Context(), c)
	if state := s.mgr.State(); err == nil || state.Failed != nil || len(state.Kept) != 0 || len(s.names(".age")) != 2 {
		t.Errorf("error = %v, state = %+v, objects = %q", err, state, s.names(""))
	}
}

func TestDownload(t *testing.T) {
	s := newSite(t, newProvider(t), 5)
	wantError := func(name, text string) {
		t.Helper()
		c := s.plan.Bucket
		c.URL += name
		if _, err := backup.NewDownload(t.Context(), c, s.dir); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%q: got %v, want an error with %q", name, err, text)
		}
	}
	wantError("", "has no backups")

	first, second := s.backUp(), s.backUp()
	if s.wantRestorable("") != second.Name || s.wantRestorable(first.Name) != first.Name {
		t.Error("got the wrong backup")
	}
	wantError("/hearth-typo.backup.age", first.Name)

	s.Delete(prefix + second.Name)
	if got := s.wantRestorable(""); got != first.Name {
		t.Errorf("newest = %s, want %s", got, first.Name)
	}

	s.Put(prefix+"hearth-backups.9.json", []byte("{"))
	wantError("", first.Name)
	s.wantRestorable(first.Name)
	if !s.hasOnlyListing() {
		t.Errorf("files = %v", names(t, s.dir))
	}
}
