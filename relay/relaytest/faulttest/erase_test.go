//go:build unix

package faulttest_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// The entries and the blob of "diary" contain erasedText, and those of "notes" keptText.
const (
	erasedText = "text that must be gone"
	keptText   = "text that must stay"
)

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// addStream adds a stream with an entry and a blob to the stopped relay in dir.
func addStream(t *testing.T, dir, name, text string) {
	t.Helper()
	srv := relaytest.Start(t, dir)
	srv.Append(t, name, 1, []byte(text))
	srv.Stop(t)

	db, err := sqlite.Open(t.Context(), filepath.Join(dir, "hearth.db"), sqlite.Options{})
	noError(t, err)
	defer db.Close()
	s, err := db.Stream(t.Context(), store.Ref(relaytest.Ref(name)))
	noError(t, err)

	files := blobstore.NewDirectory(filepath.Join(dir, "blobs"))
	noError(t, files.Create(t.Context()))
	blob := blobstore.Blob{ID: sha256.Sum256([]byte(text)), Size: int64(len(text)), Stored: s.CreatedAt}
	_, err = files.Put(t.Context(), blobstore.StreamOf(s).Dir(), blob.ID, strings.NewReader(text))
	noError(t, err)
	noError(t, db.RecordBlobs(t.Context(), blobstore.StreamOf(s), blob))
}

func newDiaryAndNotes(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	addStream(t, dir, "diary", erasedText)
	addStream(t, dir, "notes", keptText)
	return dir
}

// filesWith lists the regular files under root that contain text.
func filesWith(t *testing.T, root, text string) (found []string) {
	t.Helper()
	noError(t, filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		if bytes.Contains(data, []byte(text)) {
			found = append(found, path)
		}
		return err
	}))
	return found
}

// checkAllOrNothing starts the relay in dir and reports whether "diary" is erased. Either
// all or none of it must be left under root, and nothing else may be lost.
func checkAllOrNothing(t *testing.T, root, dir string) (erased bool) {
	t.Helper()
	srv := relaytest.Start(t, dir)
	v, err := srv.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
	if err != nil || !v.Sound() || srv.Stream(t, "notes").Blobs != 1 {
		t.Fatalf("Verify = %+v, %v", v, err)
	}
	_, err = srv.Owner().Stream(t.Context(), relaytest.Ref("diary"))
	erased = errors.Is(err, admin.ErrNotFound)
	if blocked := srv.Append(t, "diary", 1, []byte("more")) == http.StatusForbidden; blocked != erased {
		t.Errorf("erased = %v, but blocked = %v", erased, blocked)
	}
	srv.Stop(t)

	if due, _ := filepath.Glob(filepath.Join(dir, "*-due")); erased != (len(due) == 2) {
		t.Errorf("erased = %v, and the requests for backups are %q", erased, due)
	}

	left := filesWith(t, root, erasedText)
	if erased && len(left) != 0 || !erased && len(left) != 2 {
		t.Errorf("erased = %v, and the text is in %q", erased, left)
	}
	if kept := filesWith(t, root, keptText); len(kept) != 2 {
		t.Errorf("the other stream is in %q, want the database and a blob", kept)
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*restore*")); len(left) > 0 {
		t.Errorf("left over: %q", left)
	}
	return erased
}

// The process is killed before each call that renames or deletes a file, with the
// database and the blobs in the data folder, and behind links.
func TestKilledAtEachStepOfErase(t *testing.T) {
	needtest.Program(t, "strace")
	self, err := os.Executable()
	noError(t, err)
	template := newDiaryAndNotes(t)

	for name, links := range map[string][]string{"plain": nil, "linked": {"hearth.db", "blobs"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			outcomes := make(map[bool]int)
			calls := []string{"renameat,renameat2"}
			if links != nil { // its deletions include those of the other case
				calls = append(calls, "unlinkat")
			}
			for _, call := range calls {
				step := 1
				if call == "unlinkat" && needtest.Sampled() {
					step = 3
				}

				for n, killed := 1, true; killed; n += step {
					root := t.TempDir()
					dir := filepath.Join(root, "data")
					noError(t, os.CopyFS(dir, os.DirFS(template)))
					if links != nil {
						relaytest.Start(t, dir).Stop(t) // makes the copy the owner of its blobs
					}
					for _, name := range links {
						noError(t, os.Rename(filepath.Join(dir, name), filepath.Join(root, name)))
						noError(t, os.Symlink(filepath.Join(root, name), filepath.Join(dir, name)))
					}

					inject := fmt.Sprintf("inject=%s:signal=KILL:when=%d", call, n)
					cmd := exec.CommandContext(t.Context(), "strace", "-f", "-qq", "-o", os.DevNull, "-e", "trace="+call, "-e", inject, self)
					cmd.Env = append(os.Environ(), envJob+"=erase\ndiary\n"+dir)
					output, err := cmd.CombinedOutput()
					killed = err != nil
					if killed && cmd.ProcessState.Exited() {
						t.Fatalf("%v: %s", err, output)
					}

					erased := checkAllOrNothing(t, root, dir)
					if t.Failed() || !killed && !erased {
						t.Fatalf("after %s: killed = %v, erased = %v", inject, killed, erased)
					}
					if killed {
						outcomes[erased]++
					}
				}
			}
			if outcomes[false] == 0 || outcomes[true] == 0 {
				t.Errorf("no kill on one side of the commit point: %v", outcomes)
			}
			t.Logf("%d kills before the commit point, %d after it", outcomes[false], outcomes[true])
		})
	}
}

// After the next start, the newest backup no longer brings the stream back.
func TestErasureReachesBackup(t *testing.T) {
	dir := newDiaryAndNotes(t)
	o := relay.Options{Backups: backup.Plan{Every: 24 * time.Hour, Keep: 1}}
	srv := relaytest.StartWith(t, dir, o)
	regular, err := srv.Owner().BackUp(t.Context(), "", nil)
	noError(t, err)
	srv.Stop(t)

	noError(t, relay.Edit(t.Context(), dir, func(e admin.StoppedEditor) error { return e.EraseStream(t.Context(), relaytest.Ref("diary")) }))
	srv = relaytest.StartWith(t, dir, o)

	var backups admin.Backups
	waittest.Eventually(t, time.Millisecond, "the interim backup", func() bool {
		backups, err = srv.Owner().Backups(t.Context())
		noError(t, err)
		return !backups.Running && len(backups.Kept) > 0 && backups.Kept[0].Interim
	})
	if len(backups.Kept) != 2 || backups.Kept[1].Name != regular.Name {
		t.Errorf("got %+v, want the backup that can undo the erasure too", backups.Kept)
	}

	restored := t.TempDir()
	relaytest.Restore(t, relay.Restore{File: backup.Newest(backups.Folder)}, restored)
	if len(filesWith(t, restored, erasedText)) > 0 || len(filesWith(t, restored, keptText)) == 0 {
		t.Error("the restored relay has the erased stream, or lacks the other stream")
	}
}

// An unmounted disk would keep the blobs, so nothing is erased.
func TestEraseWithoutBlobStore(t *testing.T) {
	dir := newDiaryAndNotes(t)
	blobs := filepath.Join(dir, "blobs")
	noError(t, os.Rename(blobs, blobs+"-away"))
	if err := erase(t.Context(), dir, "diary"); !errors.Is(err, blobstore.ErrOffline) {
		t.Errorf("got %v, want ErrOffline", err)
	}

	noError(t, os.Rename(blobs+"-away", blobs))
	if checkAllOrNothing(t, dir, dir) {
		t.Error("the stream is erased")
	}
}

// A corrupt stream can be erased, but prevents the erasure of others.
func TestEraseCorruptStream(t *testing.T) {
	dir := newDiaryAndNotes(t)
	path := filepath.Join(dir, "hearth.db")
	data, err := os.ReadFile(path)
	noError(t, err)
	noError(t, os.WriteFile(path, bytes.ReplaceAll(data, []byte(erasedText), []byte(strings.ToUpper(erasedText))), 0o600))

	if err := erase(t.Context(), dir, "notes"); !cause.Has[*store.CorruptError](err) {
		t.Errorf("got %v, want a CorruptError", err)
	}
	noError(t, erase(t.Context(), dir, "diary"))
	if !checkAllOrNothing(t, dir, dir) {
		t.Error("the stream is not erased")
	}
}

// A restore leaves the blobs of a stream that it removes. They can be erased by its name.
func TestEraseBlobsOfRemovedStream(t *testing.T) {
	dir := t.TempDir()
	addStream(t, dir, "notes", keptText)
	srv := relaytest.Start(t, dir)
	file := srv.BackUp(t)
	srv.Stop(t)
	addStream(t, dir, "diary", erasedText)
	restored := relaytest.Restore(t, relay.Restore{File: file, Force: true}, dir)

	preview := func() admin.Erasure {
		data, err := relay.OpenReadOnly(t.Context(), dir)
		noError(t, err)
		defer data.Close()
		e, err := data.PreviewErasure(t.Context(), relaytest.Ref("diary"))
		noError(t, err)
		return e
	}
	if e := preview(); e.Entries != 0 || e.Bytes != uint64(len(erasedText)) || !slices.Equal(e.BeforeRestore, []string{restored.Aside}) {
		t.Errorf("preview = %+v", e)
	}

	noError(t, os.RemoveAll(restored.Aside))
	if e := preview(); e.Bytes != uint64(len(erasedText)) || len(e.BeforeRestore) > 0 {
		t.Errorf("preview without the old data = %+v", e)
	}
	noError(t, erase(t.Context(), dir, "diary"))
	if !checkAllOrNothing(t, dir, dir) {
		t.Error("the stream is not erased")
	}
}

func TestErasedNameIsBlocked(t *testing.T) {
	ctx := t.Context()
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	doors := relaytest.Ref("doors")
	putRule := func(name, stream, action string) error {
		_, err := srv.Owner().PutRule(ctx, relaytest.Ref(stream),
			fmt.Sprintf("name: %s\nwhen: {filter: {kind: on, types: [opened]}}\nthen: %s", name, action))
		return err
	}
	const notify = "{action: notify, params: {title: Door}}"
	owner := func() admin.Service { return srv.Owner() }
	waitForRun := func(rule string, status admin.RunStatus) (list admin.RunList) {
		relaytest.Eventually(t, rule+" has run", func() bool {
			list, _ = owner().RuleRuns(ctx, admin.RunQuery{Rule: rule, Status: []admin.RunStatus{status}, Limit: 1})
			return len(list.Runs) == 1
		})
		return list
	}

	noError(t, putRule("watch", "doors", notify))
	noError(t, putRule("obsolete", "doors", notify))
	noError(t, putRule("forward", "hall", "{action: publish, params: {stream: doors, event: {type: forwarded}}}"))
	hook, err := owner().AddHook(ctx, admin.HookSpec{Name: "bell", Stream: "doors"})
	noError(t, err)
	srv.Publish(t, "doors", "opened")
	waitForRun("watch", admin.RunSucceeded)
	archive := srv.Export(t, "doors")
	srv.Stop(t)

	noError(t, erase(ctx, dir, "doors"))
	srv = relaytest.Start(t, dir)
	wantRefusal := func(way, got string) {
		t.Helper()
		if !strings.Contains(got, "forbidden") || !strings.Contains(got, "was erased") {
			t.Errorf("%s: got %q, want forbidden with its cause", way, got)
		}
	}

	if status := srv.Append(t, "doors", 1, []byte("entry")); status != http.StatusForbidden {
		t.Errorf("append: status %d", status)
	}
	refusals, err := owner().Refusals(ctx)
	noError(t, err)
	if len(refusals) != 1 || !strings.Contains(refusal.Explain(refusals[0]).Title, "was erased") {
		t.Errorf("refusals = %+v, want one that is explained as an erasure", refusals)
	}
	wantRefusal("event", srv.Automation(t, http.MethodPost, "streams/doors/events", `{"event":{"type":"opened"}}`))

	response, err := srv.Client.Post(srv.URL+hook.URL, "application/json", strings.NewReader("{}"))
	noError(t, err)
	body, _ := io.ReadAll(response.Body)
	response.Body.Close()
	wantRefusal("hook", string(body))

	_, err = srv.Owner().Import(ctx, bytes.NewReader(archive))
	wantRefusal("import", fmt.Sprint(err))

	if err := putRule("new", "doors", notify); err == nil || !strings.Contains(err.Error(), "was erased") {
		t.Errorf("new rule: got %v", err)
	}
	srv.Publish(t, "hall", "opened")
	if run := waitForRun("forward", admin.RunDeadLettered).Runs[0]; !strings.Contains(run.Error, "was erased") {
		t.Errorf("publish action: got %q", run.Error)
	}

	// The stream's rules and alerts can still be managed, without creating it.
	noError(t, owner().SwitchRule(ctx, admin.RuleRef{Space: "default", Name: "obsolete"}, false))
	noError(t, owner().ArchiveRule(ctx, admin.RuleRef{Space: "default", Name: "obsolete"}))
	_, err = owner().Alerts(ctx)
	noError(t, err)
	if _, err := owner().Stream(ctx, doors); !errors.Is(err, admin.ErrNotFound) {
		t.Fatalf("the stream exists again: %v", err)
	}

	// After the release, the kept rule runs on the new stream.
	noError(t, owner().ReleaseStream(ctx, doors))
	srv.Publish(t, "doors", "opened")
	waitForRun("watch", admin.RunSucceeded)
}

// A batch that names an erased stream learns that the stream is gone, and the owner learns why.
func TestBatchNamesErasedStream(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("entry"))
	identity, err := protocol.ParseIdentity(srv.Stream(t, "notes").Identity)
	noError(t, err)
	srv.Stop(t)

	noError(t, erase(t.Context(), dir, "notes"))
	srv = relaytest.Start(t, dir)
	post := func(first *uint64) int {
		batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("again")), Stream: &identity, First: first}
		response, err := srv.Client.Post(srv.URL+"/v1/streams/notes/entries", protocol.MediaType, bytes.NewReader(batch.Append(nil)))
		noError(t, err)
		response.Body.Close()
		return response.StatusCode
	}

	if status := post(nil); status != http.StatusNotFound {
		t.Errorf("append: status %d, want 404", status)
	}
	refusals, err := srv.Owner().Refusals(t.Context())
	noError(t, err)
	if len(refusals) != 1 || refusals[0].Code != "stream_not_found" || !strings.Contains(refusal.Explain(refusals[0]).Title, "was erased") {
		t.Errorf("refusals = %+v, want stream_not_found that is explained as an erasure", refusals)
	}

	if status := post(new(uint64(1))); status != http.StatusForbidden {
		t.Errorf("creating the stream again: status %d, want 403", status)
	}
}
