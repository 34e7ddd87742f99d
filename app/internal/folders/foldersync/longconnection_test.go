package foldersync

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/app/internal/folders/flowcontrol"
	"hearth/relay/client"
)

func TestDownloadNeedsOneLongPoll(t *testing.T) {
	t.Parallel()
	want := shortPhotos(40)
	_, b := awaitingDownloads(t, want)

	var polls atomic.Int64
	polled := make(chan struct{})
	b.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		if req.URL.Path == "/v1/wait" {
			if polls.Add(1) == 1 {
				close(polled)
			}
			<-req.Context().Done() // the relay would end it after a while
			return true
		}
		if movesContent(req) {
			<-polled
		}
		return false
	})

	b.run()
	b.await(want)
	if n := polls.Load(); n != 1 {
		t.Errorf("%d transfers have cost %d long polls", len(want), n)
	}
}

func TestRoundsSpanWindowsOnALongConnection(t *testing.T) {
	t.Parallel()
	const window, windows = 1 << 20, 9
	_, a, b := pair(t, nil)
	want := make(files)
	for i := range windows * 5 {
		want[fmt.Sprint("scan ", i)] = seededText(byte(i), 210_000)
	}
	a.write(want)

	for _, c := range []*machine{a, b} {
		var pulls atomic.Int64
		connections.Store(c.relay.URL, flowcontrol.NewConnection(flowcontrol.Limits{Memory: connectionMemory, Least: window - 1, Up: window, Down: window}))
		c.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
			if req.Method == http.MethodGet && strings.HasSuffix(req.URL.Path, "/entries") {
				pulls.Add(1)
				time.Sleep(400 * time.Millisecond)
			}
			return false
		})

		syncAll(c)
		if n := pulls.Load(); n > 6 {
			t.Errorf("%s has moved %d windows in %d rounds", c.o.Computer(), windows, n)
		}
	}
	wantFiles(want, b)
}

func TestDropKeepsTheCompleteFilesOfARound(t *testing.T) {
	t.Parallel()
	const n, size = 12, 100_000
	_, a, b := pair(t, nil)
	want := make(files)
	for i := range n {
		name := fmt.Sprint("scan ", i)
		want[name] = seededText(byte(i), size)
		a.write(files{name: want[name]})
		syncAll(a) // one blob, and so one request, for each file
	}

	var reads atomic.Int64
	b.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		drops := movesContent(req) && reads.Add(1) == n
		if drops {
			w.WriteHeader(http.StatusGatewayTimeout)
		}
		return drops
	})
	_, err := b.Sync(t.Context())
	wantError(t, err, client.ErrUnavailable)

	// The drop cancels the other requests in flight.
	kept := userFiles(b)
	if len(kept) < n-flowcontrol.RequestsPerWindow-1 || len(kept) == n || len(b.queue.problems) > 0 {
		t.Fatalf("%d files are kept, with the problems %v", len(kept), b.queue.problems)
	}

	// The index lists the kept files, so an edit during the outage causes no conflict.
	for name := range kept {
		want[name] = "edited"
		b.apply(files{name: want[name]})
	}
	b.downloaded.Store(0)
	syncAll(b, a)
	wantFiles(want, a, b)
	wantTraffic(t, "the rest", &b.downloaded, (n-len(kept)+1)*size)
}
