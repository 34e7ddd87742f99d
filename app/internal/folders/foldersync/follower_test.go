package foldersync

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/flowcontrol"
	"hearth/relay/client"
)

// fullTransfer is a size in bytes of which a transfer of [awaitingDownloads] takes one file.
const fullTransfer = 300 << 10

// awaitingDownloads returns a computer that has sent files, and another that has yet to receive them.
func awaitingDownloads(t *testing.T, sent files) (a, b *machine) {
	_, a, b = pair(t, nil)
	a.write(sent)
	syncAll(a)

	const window = fullTransfer / transferWindows
	connections.Store(b.relay.URL, flowcontrol.NewConnection(flowcontrol.Limits{Memory: connectionMemory, Least: window, Up: window, Down: window}))
	return a, b
}

func threePhotos() files {
	return files{"1": seededText(1, fullTransfer), "2": seededText(2, fullTransfer), "3": seededText(3, fullTransfer)}
}

func TestFollowerNeedsNoRound(t *testing.T) {
	t.Parallel()
	want := threePhotos()
	_, b := awaitingDownloads(t, want)
	b.newBrake()
	b.brake.engage()
	b.pass(".")
	if n := len(b.transfers.active); n != 2 {
		t.Fatalf("%d transfers have started", n)
	}

	b.brake.release()
	apptest.Eventually(t, "two photos are written", func() bool { return b.transfers.moved() == 2*fullTransfer })
	syncAll(b)
	wantFiles(want, b)
}

func TestCopyIsNoFollower(t *testing.T) {
	t.Parallel()
	want := files{"photo": randomText(fullTransfer), "copy": randomText(fullTransfer)}
	_, b := awaitingDownloads(t, want)
	syncAll(b)
	wantFiles(want, b)
	wantTraffic(t, "the download", &b.downloaded, fullTransfer*11/10)
}

func TestFollowerAndLeaderEndSeparately(t *testing.T) {
	t.Parallel()
	for i, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			a, b := awaitingDownloads(t, threePhotos())
			b.newBrake()
			b.brake.engage()
			b.pass(".")

			a.apply(files{b.transfers.active[i].jobs[0].file.Path: gone})
			syncAll(a)
			b.pass()
			b.brake.release()
			syncAll(b)
			wantFiles(a.files(), b)
		})
	}
}

// shortPhotos returns files of one chunk, of which 13 fill a transfer on a narrow connection.
func shortPhotos(n int) files {
	all := make(files)
	for i := range n {
		all[fmt.Sprintf("photo %02d", i)] = seededText(byte(i), fullTransfer)
	}
	return all
}

// movesContent reports whether req stores or reads a blob.
func movesContent(req *http.Request) bool {
	return req.Method == http.MethodPut && req.ContentLength > 0 || req.Header.Get("Range") != ""
}

func TestSlowRequestDelaysNoLaterTransfer(t *testing.T) {
	t.Parallel()
	for _, direction := range []string{"upload", "download"} {
		t.Run(direction, func(t *testing.T) {
			t.Parallel()
			_, a, b := pair(t, nil)
			want := shortPhotos(40)
			a.write(want)
			c := a
			if direction == "download" {
				syncAll(a)
				c = b
			}

			resumed := make(chan struct{})
			resume := sync.OnceFunc(func() { close(resumed) })
			defer resume()

			var requests atomic.Int64
			c.narrow()
			c.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
				if movesContent(req) && requests.Add(1) == 1 {
					<-resumed
				}
				return false
			})

			a.run()
			b.run()
			apptest.Eventually(t, "the other transfers end", func() bool { return len(userFiles(b)) == 40-13 })
			resume()
			b.await(want)
		})
	}
}

func TestNewFileGoesNextOnASlowConnection(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	a.write(shortPhotos(40))

	s := a.stallAfter(0)
	connections.Store(a.relay.URL, newConnection(1<<20))
	a.pass(".")
	s.await(t)

	for _, j := range a.transfers.queued {
		j.foundAt-- // as if a second had passed
	}
	a.write(files{"z scan": seededText(100, fullTransfer)})
	a.pass("z scan")
	if n := len(a.transfers.active); n != 1 {
		t.Fatalf("%d transfers have started", n)
	}

	s.resume()
	<-a.transfers.active[0].ending
	scan := a.transfers.jobs["z scan"]
	a.pass()
	if scan.transfer == nil || len(scan.transfer.jobs) != 1 {
		t.Error("the new file does not go next and alone")
	}
}

func TestFollowerSendsOnlyWhatItsLeaderHasNotStored(t *testing.T) {
	t.Parallel()
	for _, leader := range []string{"ends", "is deleted"} {
		t.Run(leader, func(t *testing.T) {
			t.Parallel()
			const size = minChunk2
			w, a, b := pair(t, nil)
			a.write(files{"1": randomText(size), "2": randomText(size)})

			s := a.stallAfter(0)
			const window = size / transferWindows
			connections.Store(a.relay.URL, flowcontrol.NewConnection(flowcontrol.Limits{Memory: connectionMemory, Least: window, Up: window, Down: window}))
			a.pass(".")
			s.await(t)
			if n := len(a.transfers.active); n != 2 {
				t.Fatalf("%d transfers have started", n)
			}

			if leader == "is deleted" {
				needLinux(t) // Wine keeps a deleted file visible until the upload closes it
				a.apply(files{"1": gone})
				a.pass("1")
				apptest.Eventually(t, "the follower sends", func() bool { return s.canceled.Load() == 1 && s.hanging.Load() == 1 })
			}

			s.resume()
			syncAll(a, b)
			wantFiles(a.files(), b)
			wantTraffic(t, "the upload", &w.uploaded, size*11/10)
		})
	}
}

func TestRefusedFollowersBlockNoSmallChange(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	w.options.Quotas = map[string]uint64{"default": 100 << 10}
	w.restore(w.dir)

	a.write(shortPhotos(26))
	a.narrow()
	a.newBrake()
	a.transfers.smallFile = smallFile
	a.brake.engage()
	a.pass(".")
	a.brake.release()
	for _, refused := range a.transfers.active {
		<-refused.done
		if refused.isEnding() {
			t.Error("a refused transfer asks for a follower")
		}
	}
	if n := len(a.transfers.active); n != 2 {
		t.Fatalf("%d transfers have started", n)
	}

	want := files{"note": "1"}
	a.write(want)
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrQuota)
	syncAll(b)
	wantFiles(want, b)
}
