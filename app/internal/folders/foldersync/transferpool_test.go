package foldersync

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/relay/client"
)

func TestSmallChangesPassLargeFiles(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, files{"old": "0"})
	down, up := seededText(1, 4<<20), seededText(2, 4<<20)
	b.write(files{"down": down})
	syncAll(b)
	a.write(files{"up": up})

	s := a.stallAfter(0)
	waitFor := a.run()
	b.run()
	apptest.Eventually(t, "both directions hang", func() bool { return s.hanging.Load() >= 2 })

	a.apply(files{"from a": "1", "old": gone})
	b.apply(files{"from b": "2"})
	a.await(files{"up": up, "from a": "1", "from b": "2"})
	b.await(files{"down": down, "from a": "1", "from b": "2"})
	waitFor(Syncing)

	s.resume()
	want := files{"up": up, "down": down, "from a": "1", "from b": "2"}
	a.await(want)
	b.await(want)
	waitFor(Idle)
	if n := s.canceled.Load(); n > 0 {
		t.Errorf("the changes canceled %d requests", n)
	}
}

func TestPhotoPassesVideo(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	for _, c := range []*machine{a, b} {
		c.narrow()
		var started atomic.Bool
		held := make(chan struct{})
		c.transfers.delay = func(ctx context.Context) {
			if !started.Swap(true) {
				close(held)
				<-ctx.Done()
			}
		}

		if c == a {
			a.write(files{"video": randomText(17 << 20)})
		}
		c.pass(".")
		<-held

		name := "photo for " + c.o.Computer()
		a.write(files{name: seededText(name[len(name)-1], 1<<20)})
		if c == b {
			syncAll(a)
		}
		c.pass(name)
		<-c.transfers.ended
		if s := c.pass(); s.Sent+s.Received == 0 || s.Phase != Syncing || userFiles(c)[name] == "" || len(c.transfers.active) != 1 {
			t.Fatalf("the photo has not passed on %s: %+v", c.o.Computer(), s)
		}

		c.stopTransfers()
		if c == a {
			a.apply(files{name: gone})
		}
		syncAll(c)
	}
	wantFiles(a.files(), b)
}

func TestTransferEndsWithItsFile(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]files{
		"deleted": {"video": gone}, "replaced": {"video": "short"}, "ignored": {ignoreName: "/video\n"},
	} {
		for _, direction := range []string{"upload", "download"} {
			t.Run(direction+" "+name, func(t *testing.T) {
				t.Parallel()
				if direction == "upload" && name == "deleted" {
					needLinux(t) // Wine keeps a deleted file visible until the upload closes it
				}

				_, a, b := pair(t, nil)
				a.write(files{"video": randomText(4 << 20)})
				c := a
				if direction == "download" {
					syncAll(a)
					c = b
				}

				s := c.stallAfter(1)
				c.pass(".")
				s.await(t)

				a.apply(change)
				if c == b {
					syncAll(a)
					b.pass()
				} else {
					a.pass(slices.Collect(maps.Keys(change))...)
				}
				if c.status.Phase != Idle || c.isBusy() {
					t.Fatalf("the transfer goes on: %+v", c.status)
				}
				apptest.Eventually(t, "the request ends", func() bool { return s.hanging.Load() == 0 })

				want := maps.Clone(change)
				maps.DeleteFunc(want, func(_, content string) bool { return content == gone })
				if c == a {
					syncAll(b)
				}
				wantFiles(want, b) // without a partial download
			})
		}
	}
}

func TestRenameKeepsPartialDownload(t *testing.T) {
	t.Parallel()
	const size = 6 << 20
	for name, rename := range map[string]func(a, b *machine){
		"file":           func(a, _ *machine) { check(t, os.Rename(a.path("d/video"), a.path("d/film"))) },
		"directory":      func(a, _ *machine) { check(t, os.Rename(a.path("d"), a.path("e"))) },
		"directory here": func(_, b *machine) { check(t, os.Rename(b.path("d"), b.path("e"))) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == "directory here" {
				needLinux(t) // Windows renames no directory with an open file
			}
			_, a, b := pair(t, files{"d": emptyDir})
			a.write(files{"d/video": randomText(size)})
			syncAll(a)

			s := b.stallAfterChunks(6) // more than a third
			b.pass(".")
			s.await(t)
			apptest.Eventually(t, "the chunks are written", func() bool { return b.transfers.moved() > size/3 })

			rename(a, b)
			syncAll(a)
			b.pass(".")
			s.resume()
			syncAll(b, a, b)
			wantFiles(a.files(), b)
			wantTraffic(t, "the whole download", &b.downloaded, size+size/4)
			if _, err := os.Stat(a.path("d")); (err == nil) != (name != "directory") {
				t.Errorf("the old directory: %v", err)
			}
		})
	}
}

// The connection drops after a few requests, again and again, and each time the program is restarted.
func TestWeakConnectionFinishes(t *testing.T) {
	t.Parallel()
	const size = 8 << 20
	scans := make(files)
	for i := range size / 200_000 {
		scans[fmt.Sprint("scan ", i)] = seededText(byte(i), 200_000)
	}

	for name, want := range map[string]files{"video": {"video": randomText(size)}, "scans": scans} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, nil)
			a.write(want)
			for _, c := range []*machine{a, b} {
				c.narrow()
				w.uploaded.Store(0)
				drops := 0
				for ; ; drops++ {
					c.failAfter.Store(10)
					_, err := c.Sync(t.Context())
					c.failAfter.Store(never)
					if err == nil {
						break
					}
					if !errors.Is(err, client.ErrUnavailable) || drops == 20 {
						t.Fatalf("after %d drops: %v", drops, err)
					}
					if c == b && name == "scans" && len(userFiles(b)) == 0 {
						t.Fatal("no complete file is kept")
					}
					c.reopen()
				}

				if moved := w.uploaded.Load() + c.downloaded.Swap(0); drops == 0 || moved > int64(size+drops*2<<20) {
					t.Errorf("%s moved %d bytes with %d drops", c.o.Computer(), moved, drops)
				}
			}
			wantFiles(want, b)
		})
	}
}

func TestTransferOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	want := files{"video": randomText(3 << 20)}
	a.write(want)

	for _, c := range []*machine{a, b} {
		c.narrow()
		var failures, holds atomic.Int64
		c.intercept(func(w http.ResponseWriter, req *http.Request) bool {
			fails := (req.ContentLength > minChunk2 || req.Header.Get("Range") != "") && failures.Add(1) == 2
			if fails {
				io.Copy(io.Discard, req.Body)
				w.WriteHeader(http.StatusGatewayTimeout)
			}
			return fails
		})
		c.transfers.outagePatience = outagePatience
		c.transfers.delay = func(context.Context) { holds.Add(1) }

		syncAll(c)
		if failures.Load() < 2 || holds.Load() != 2 {
			t.Errorf("%s needed %d transfers for %d requests", c.o.Computer(), holds.Load()/2, failures.Load())
		}
	}
	wantFiles(want, b)
}

// The pass succeeds meanwhile, because only the relay's content is unavailable.
func TestOutageDuringTransferIsReported(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	a.write(files{"video": randomText(3 << 20)})

	var restored atomic.Bool
	a.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		fails := req.ContentLength > minChunk2 && !restored.Load()
		if fails {
			io.Copy(io.Discard, req.Body)
			w.WriteHeader(http.StatusGatewayTimeout)
		}
		return fails
	})

	waitFor := a.run()
	waitFor(Retrying)
	restored.Store(true)
	waitFor(Idle)
}

func TestProgressCountsWhatHasArrived(t *testing.T) {
	t.Parallel()
	const size = 5 << 20
	w, a, b := pair(t, nil)
	a.write(files{"video": randomText(size)})

	s := a.stallAfter(2)
	a.pass(".")
	s.await(t)
	apptest.Eventually(t, "two blobs count", func() bool { return a.pass().DoneBytes >= 2*minChunk2 })
	if got := a.status; got.DoneBytes > w.blobBytes() || got.TotalBytes != size || got.Done != 0 || got.Total != 1 {
		t.Errorf("with %d bytes on the relay: %+v", w.blobBytes(), got)
	}

	s.resume()
	syncAll(a)
	s = b.stallAfterChunks(2)
	b.pass(".")
	s.await(t)
	apptest.Eventually(t, "a span counts", func() bool { return b.pass().DoneBytes >= minChunk2 })
	if got := b.status; got.DoneBytes > b.downloaded.Load() || got.TotalBytes != size || got.Done != 0 || got.From != "a" || got.BothWays {
		t.Errorf("with %d bytes downloaded: %+v", b.downloaded.Load(), got)
	}
}

func TestNewChangePassesBacklog(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	want := make(files)
	for i := range 30 {
		want[fmt.Sprint("scan ", i)] = seededText(byte(i), 200_000)
	}
	a.write(want)
	a.narrow()
	b.narrow()

	if s := a.pass("."); s.Phase != Syncing || s.Total != 30 || s.Done == 0 || s.Done > 10 {
		t.Fatalf("after one round: %+v", s)
	}
	a.write(files{"z note": "1"})
	a.pass("z note")
	syncAll(b)
	if got := b.files(); got["z note"] != "1" || len(got) > 20 {
		t.Fatalf("the note is %q beside %d files", got["z note"], len(got))
	}

	// The rest keeps the time at which it was found.
	for name, task := range a.queue.waiting {
		task.foundAt = 1e9
		a.queue.waiting[name] = task
	}
	last := a.queue.backlog[0]
	syncAll(a, b)
	want["z note"] = "1"
	wantFiles(want, b)
	if f, _ := b.db.file(last); f.head.Synced != 1e9 {
		t.Errorf("%s was synced at %d", last, f.head.Synced)
	}
}

func TestCopiesAreUploadedOnce(t *testing.T) {
	t.Parallel()
	const size = 5 << 20
	w, a, b := pair(t, nil)
	a.narrow()
	b.narrow()
	want := files{"video": randomText(size), "copy": randomText(size)}
	a.write(want)
	syncAll(a, b)
	wantFiles(want, b)
	wantTraffic(t, "the upload", &w.uploaded, size*101/100)
	wantTraffic(t, "the download", &b.downloaded, size*101/100)
}

func TestLargeFilesWaitOnMeteredConnection(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	var metered atomic.Bool
	a.options.Metered = metered.Load
	down, up := seededText(1, waitSize+1), seededText(2, waitSize+1)
	b.write(files{"down": down})
	syncAll(b)
	a.write(files{"up": up})

	s := a.stallAfter(0)
	a.pass(".")
	apptest.Eventually(t, "both directions hang", func() bool { return s.hanging.Load() >= 2 })
	if !a.status.BothWays {
		t.Errorf("the status names one direction: %+v", a.status)
	}
	metered.Store(true)
	if !a.transferMustWait() {
		t.Error("the transfers do not notice the change")
	}

	a.write(files{"photo": seededText(3, minChunk2-100)})
	a.pass("photo")
	a.wantProblems(map[string]string{".": "2 large files (20 MB) wait until this computer is on the home network"})
	syncAll(b)
	if got := b.files(); len(got) != 2 || got["photo"] == "" || !a.status.Problems[0].WaitsMetered {
		t.Fatalf("b has %d files; %+v", len(got), a.status.Problems)
	}

	a.apply(files{"up": gone})
	a.pass("up")
	if got := a.status.Problems; len(got) != 1 || !strings.HasPrefix(got[0].Message, "1 large file (10 MB) waits") {
		t.Errorf("after a deletion: %+v", got)
	}

	s.resume()
	metered.Store(false)
	a.pass() // without a scan
	<-a.transfers.ended
	if got := a.pass(); len(got.Problems) > 0 || got.Phase != Idle {
		t.Errorf("at home: %+v", got)
	}
	wantFiles(b.files(), a)
}
