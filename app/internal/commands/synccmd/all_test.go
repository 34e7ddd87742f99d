package synccmd

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/data/appstate"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin/problem"
	"hearth/relay/client"
)

// lockedBuffer collects the output of several goroutines.
type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

func TestAllListsFoldersOfCommandAndWindow(t *testing.T) {
	data := startRelay(t, "{}")
	command, window, paused, released := addFolder(t, data), addFolder(t, data), addFolder(t, data), addFolder(t, data)
	for _, dir := range []string{window, paused, released} { // as an earlier release has left them
		check(t, os.Remove(filepath.Join(foldersync.StateDir(data, dir), "paths")))
	}
	check(t, appstate.WriteJSON(data, "folders.json", []map[string]any{{"dir": window}, {"dir": paused, "paused": true}}))

	dirs, unknown, err := listFolders(data)
	if !slices.Equal(dirs, []string{command, window}) || !slices.Equal(unknown, []string{filepath.Base(released)}) {
		t.Errorf("folders %q, unknown streams %q, error %v", dirs, unknown, err)
	}

	check(t, syncDir(t, data, released, io.Discard))
	check(t, foldersync.Forget(data, command))
	if dirs, unknown, err := listFolders(data); !slices.Equal(dirs, []string{window, released}) || unknown != nil {
		t.Errorf("folders %q, unknown streams %q, error %v", dirs, unknown, err)
	}

	// The other folders sync beside one without a key, and it never asks.
	check(t, folderkey.Delete(t.Context(), foldersync.StateDir(data, window)))
	var out, errs lockedBuffer
	ctx, cancel := context.WithCancel(t.Context())
	var group sync.WaitGroup
	defer group.Wait()
	defer cancel()
	group.Go(func() { new(Sync).supervise(ctx, data, &out, &errs) })
	waittest.Eventually(t, 10*time.Millisecond, "both results", func() bool {
		return strings.Contains(out.String(), released+": Synced") && strings.Contains(errs.String(), window+": cannot read the folder's key")
	})
}

func TestDamagedStateIsAProblem(t *testing.T) {
	for _, name := range []string{"folder.json", "../../folders.json"} {
		data := startRelay(t, "{}")
		state := foldersync.StateDir(data, addFolder(t, data))
		check(t, os.WriteFile(filepath.Join(state, name), nil, 0o600))

		err := (&Sync{All: true, Once: true}).syncAll(t.Context(), data, io.Discard)
		problems := foldermanager.Problems(data)
		if err == nil || !problems.Has(problem.FolderStopped) {
			t.Errorf("empty %s: got error %v and problems %v, want a stopped folder", name, err, problems)
		}
	}
}

func TestAllRetriesAndFollowsTheList(t *testing.T) {
	data := startRelay(t, "{}")
	dir := addFolder(t, data)
	state := foldersync.StateDir(data, dir)
	check(t, folderkey.Delete(t.Context(), state))
	check(t, os.Rename(dir, dir+"-unmounted"))
	check(t, os.Rename(state, data+"/later"))

	synctest.Test(t, func(t *testing.T) {
		var out lockedBuffer
		go new(Sync).supervise(t.Context(), data, &out, &out)
		time.Sleep(time.Second)
		wantOnce := func(text string, after time.Duration) {
			t.Helper()
			time.Sleep(after)
			if strings.Count(out.String(), dir+": "+text) != 1 {
				t.Fatalf("want %q once in:\n%s", text, out.String())
			}
		}

		check(t, os.Rename(data+"/later", state))
		wantOnce("the folder is missing", 3*listInterval)
		check(t, os.Rename(dir+"-unmounted", dir))
		wantOnce("cannot read the folder's key", listInterval)
		check(t, os.Remove(filepath.Join(state, "index.db")))
		wantOnce("the folder has to join", failureInterval)
		check(t, foldersync.Forget(data, dir))
		wantOnce("Stopped", listInterval)
	})
}

func TestWeeklyCleanupRunsOnFullRelay(t *testing.T) {
	data := startRelay(t, `{"quotas": {"default": "100 kB"}}`)
	dir := addFolder(t, data)
	run, err := attach.ReadRunFile(data)
	check(t, err)
	check(t, appstate.WriteJSON(foldersync.StateDir(data, dir), localrelay.RelayFile, client.Relay{URL: run.URL})) // the owner has no quota for blobs
	content := make([]byte, 200_000)
	rand.Read(content)
	check(t, os.WriteFile(filepath.Join(dir, "large"), content, 0o600))
	overdue := []byte(`{"keep_ns": 0, "last": "2020-01-01T00:00:00Z"}`)
	weeklyFile := filepath.Join(foldersync.StateDir(data, dir), "weekly.json")
	const report = "weekly clean-up freed"

	check(t, os.WriteFile(weeklyFile, overdue, 0o600))
	var once lockedBuffer
	if err := syncDir(t, data, dir, &once); !errors.Is(err, client.ErrQuota) || !strings.Contains(once.String(), report) {
		t.Errorf("got %q, error %v", once.String(), err)
	}

	check(t, os.WriteFile(weeklyFile, overdue, 0o600))
	var running lockedBuffer
	ctx, cancel := context.WithCancel(t.Context())
	var group sync.WaitGroup
	defer group.Wait()
	defer cancel()
	group.Go(func() { (&Sync{Dir: dir}).sync(ctx, data, &printer{out: &running, errs: io.Discard}) })
	waittest.Eventually(t, 10*time.Millisecond, "the clean-up", func() bool { return strings.Contains(running.String(), report) })
}
