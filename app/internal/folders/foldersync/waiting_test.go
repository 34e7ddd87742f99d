package foldersync

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/relay/client"
)

// scanFiles returns n files that fill several rounds of a narrow connection.
func scanFiles(n int) files {
	f := make(files)
	for i := range n {
		f[fmt.Sprint("scan ", i)] = seededText(byte(i), 200_000)
	}
	return f
}

// failPass runs a pass as [Folder.Run] does, while the relay serves no blobs.
func (c *machine) failPass() {
	c.t.Helper()
	c.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		fails := req.Header.Get("Range") != ""
		if fails {
			w.WriteHeader(http.StatusBadGateway)
		}
		return fails
	})
	defer c.hook.Store(nil)

	c.queue.running = true
	defer func() { c.queue.running = false }()
	wantError(c.t, c.sync(c.t.Context(), everything(), func(string) {}), client.ErrUnavailable)
}

func TestFailedRoundKeepsEndedTransfers(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	want := files{"video": randomText(1 << 20), ignoreName: "*.tmp\n"}
	b.write(files{"video": want["video"]})
	b.pass(".")
	<-b.transfers.ended

	a.write(files{ignoreName: want[ignoreName]})
	syncAll(a)
	b.failPass()

	syncAll(b, a)
	wantFiles(want, a, b)
}

func TestFailedRoundKeepsBacklog(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	want := scanFiles(10)
	want["z"] = emptyDir
	a.apply(want)
	b.narrow()
	a.narrow()

	ctx, cancel := context.WithCancel(t.Context())
	a.options.OnStatus = func(Status) {
		a.progress.reported = a.progress.reported.Add(-progressInterval)
		if len(a.queue.waiting) > 0 {
			cancel()
		}
	}
	wantError(t, a.sync(ctx, everything(), func(string) {}), context.Canceled)
	a.options.OnStatus = nil

	syncAll(a, b)
	wantFiles(want, b)
}

func TestBusyFileLeavesRoomForBacklog(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.narrow()
	a.write(scanFiles(12))
	a.pass(".")

	for i := range len(a.queue.waiting) {
		a.transfers.smallFile = 2 << 20
		a.write(files{"log": seededText(byte(100+i), 1<<20)})
		a.pass("log")
	}
	syncAll(b)
	wantFiles(a.files(), b)
}

func TestBusyFileIsSentAtOnce(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.transfers.delay = func(ctx context.Context) { <-ctx.Done() } // slower than the edits

	for i := range byte(3) {
		a.apply(files{"log": seededText(i, growingSize)})
		a.pass("log")
	}
	syncAll(b)
	wantFiles(a.files(), b)
}

// The new name and the deletion of a large rename can arrive in different rounds.
func TestDeletionFreesBlockedRename(t *testing.T) {
	t.Parallel()
	video := randomText(waitSize + 1)
	_, a, b := pair(t, nil)
	a.write(files{"old": video})
	syncAll(a, b)
	b.options.Metered = func() bool { return true }

	a.write(files{"new": video})
	syncAll(a)
	b.wantProblems(map[string]string{".": "1 large file"})

	a.apply(files{"old": gone})
	syncAll(a, b)
	wantFiles(files{"new": video}, b)
}

func TestUnchangedFileDoesNotWait(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	a.write(files{"video": randomText(waitSize + 1)})
	syncAll(a)

	a.options.Metered = func() bool { return true }
	check(t, os.Chtimes(a.path("video"), time.Time{}, time.Now().Add(-time.Minute)))
	syncAll(a)

	a.write(files{"video": seededText(1, waitSize+1)})
	a.wantProblems(map[string]string{".": "1 large file"})
}

// Without change times, as on Windows, an edit can keep the stamp.
func TestHiddenEditDuringDownload(t *testing.T) {
	t.Parallel()
	const size = 1 << 20
	_, a, b := pair(t, nil)
	a.write(files{"vault": seededText(1, size)})
	syncAll(a, b)
	a.write(files{"vault": seededText(2, size)})
	syncAll(a)

	b.disk.changeTimes = false
	b.pass()
	<-b.transfers.ended

	edit := seededText(3, size)
	b.write(files{"vault": edit})
	info, err := os.Lstat(b.path("vault"))
	check(t, err)
	j := b.transfers.jobs["vault"]
	j.file.info = info
	j.staged.target.info = info

	syncAll(b, a)
	wantFiles(files{"vault": seededText(2, size), "vault(b)": edit}, a, b)
}

func TestCopyLeavesFinishedDownloadAlone(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	video := randomText(1 << 20)
	a.write(files{"video": video})
	syncAll(a)
	b.pass()
	<-b.transfers.ended

	a.write(files{"copy": video})
	syncAll(a)
	b.transfers.delay = func(ctx context.Context) { <-ctx.Done() }
	b.pass()
	if b.files()["video"] != video {
		t.Error("the finished download is not in place")
	}
}

func TestCopyEndsBlockedDownload(t *testing.T) {
	t.Parallel()
	want := files{"video": randomText(waitSize + 1)}
	_, a, b := pair(t, nil)
	a.write(want)
	syncAll(a)
	b.options.Metered = func() bool { return true }
	if s := b.mustSync(); len(s.Problems) != 1 {
		t.Fatalf("the download is not held: %+v", s)
	}

	b.write(want)
	syncAll(b)
	wantFiles(want, b)
}

func TestScanKeepsWaitingRepair(t *testing.T) {
	t.Parallel()
	want := files{"video": randomText(waitSize + 1)}
	w, a, b := pair(t, nil)
	a.write(want)
	syncAll(a)

	blobs, _ := w.blobFiles()
	for _, name := range blobs {
		check(t, os.Remove(name))
	}
	w.verify()
	a.reopen()
	a.disk = disk{probed: true} // as on Windows, the first pass also rehashes the file

	metered := true
	a.options.Metered = func() bool { return metered }
	for range 2 {
		if p := a.mustSync().Problems; len(p) != 1 || !strings.HasPrefix(p[0].Message, "1 large file (10 MB)") {
			t.Fatalf("the repair is not held: %+v", p)
		}
	}

	metered = false
	syncAll(a, b)
	wantFiles(want, b)
}

func TestEditKeepsPartialDownload(t *testing.T) {
	t.Parallel()
	const size = 6 << 20
	_, a, b := pair(t, nil)
	a.write(files{"video": randomText(size)})
	syncAll(a)

	s := b.stallAfterChunks(6) // more than a third
	b.pass(".")
	s.await(t)
	apptest.Eventually(t, "the chunks are written", func() bool { return b.transfers.moved() > size/3 })

	want := files{"video": randomText(size) + "a title"}
	a.write(want)
	syncAll(a)
	b.pass()
	s.resume()
	syncAll(b)
	wantFiles(want, b)
	wantTraffic(t, "the whole download", &b.downloaded, size+size/4)
}

// The rounds of other folders can hold the connection's memory while they wait for their own downloads.
func TestDownloadNeedsNoFreeMemory(t *testing.T) {
	t.Parallel()
	want := files{"video": randomText(2 << 20)}
	_, a, b := pair(t, nil)
	a.write(want)
	syncAll(a)

	down := connectionTo(b.relay.URL).Down
	all := down.TryTake(connectionMemory / 3)
	if all == nil || down.TryTake(1) != nil {
		t.Fatal("the test does not hold all memory for downloads")
	}
	defer down.Release(all)
	syncAll(b)
	wantFiles(want, b)
}

func TestProgressCountsFiles(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.write(files{"2025/May/photo": "1", "2025/June/photo": "2"})
	for _, c := range []*machine{a, b} {
		total := 0
		c.options.OnStatus = func(s Status) { total = max(total, s.Total) }
		syncAll(c)
		if total != 2 {
			t.Errorf("%s counts %d files", c.o.Computer(), total)
		}
	}
}
