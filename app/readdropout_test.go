package main

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/testutil/porttest"
	"hearth/relay/client"
)

// largeEntry is the size of the entries in the streams "large" and "diary" of startReadRelay.
const largeEntry = 20_000

// startReadRelay starts a relay with some streams. The file "passphrase" opens the diary.
func startReadRelay(t *testing.T) (folder string) {
	t.Helper()
	folder = t.TempDir()
	srv, err := server.Start(t.Context(), apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))}), server.Options{Logger: apptest.DiscardLogger()})
	check(t, err)
	t.Cleanup(func() { srv.Close() })
	relay := client.Relay{URL: srv.State().URL}

	var entries [][]byte
	for i := range 100 {
		entries = append(entries, fmt.Appendf(nil, "%0*d", largeEntry, i))
	}
	large, err := client.OpenPlain(relay, "large")
	check(t, err)
	defer large.Close()
	for _, entry := range entries {
		check(t, large.Append(t.Context(), entry))
	}

	diary, err := client.Open(t.Context(), client.Options{
		Relay: relay, Stream: "diary", Passphrase: "first", Create: true, Initial: entries[:98],
		KDF: client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, DisableCompression: true,
	})
	check(t, err)
	defer diary.Close()
	check(t, diary.ChangePassphrase(t.Context(), "second"))
	check(t, diary.Push(entries[98:]...))
	check(t, diary.Flush(t.Context()))
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("passphrase", []byte("first"), 0o600))

	runInFolder(folder, "append photo "+strings.Repeat("x", 300_000))
	runInFolder(folder, `publish house {"events":[`+strings.Repeat(`{"event":{"type":"a"}},`, 50)+`{"event":{"type":"b"}}]}`)
	return folder
}

// forBothSources runs a test with the relay's scan, and with the events API.
func forBothSources(t *testing.T, test func(t *testing.T, source func(http.Handler) http.Handler)) {
	t.Run("owner", func(t *testing.T) { test(t, func(h http.Handler) http.Handler { return h }) })
	t.Run("device", func(t *testing.T) { test(t, hideScan) })
}

// breakResponses cuts off the first response to each kind of request. It spares the overview, by
// which a command finds a running relay.
func breakResponses(relay http.Handler, broken *atomic.Int64) http.Handler {
	var seen sync.Map
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		_, repeated := seen.LoadOrStore(r.URL.String()+string(body), true)
		if repeated || r.URL.Path == "/admin/overview" {
			relay.ServeHTTP(w, r)
			return
		}

		broken.Add(1)
		response := httptest.NewRecorder()
		relay.ServeHTTP(response, r)
		w.Header().Set("Content-Length", strconv.Itoa(response.Body.Len()))
		w.Write(response.Body.Bytes()[:response.Body.Len()/2])
	})
}

func TestReadSurvivesDropouts(t *testing.T) {
	folder := startReadRelay(t)
	forBothSources(t, func(t *testing.T, source func(http.Handler) http.Handler) {
		for _, args := range []string{"large --after 60", "photo", "house --since 1h --csv", "house --latest-by type"} {
			var broken atomic.Int64
			linked, _ := behindProxy(t, folder, func(relay http.Handler) http.Handler { return source(breakResponses(relay, &broken)) })
			want, _ := runInFolder(folder, "read "+args)
			got, code := runInFolder(linked, "read "+args)
			if code != exitOK || got != want || broken.Load() < 2 {
				t.Errorf("%s after %d dropouts: exit code %d, output %.200q; want %.200q", args, broken.Load(), code, got, want)
			}
		}
	})
}

func TestLastFetchesFewEntries(t *testing.T) {
	folder := startReadRelay(t)
	want, _ := runInFolder(folder, "read large --after 90")
	forBothSources(t, func(t *testing.T, source func(http.Handler) http.Handler) {
		linked, received := behindProxy(t, folder, source)
		for args, most := range map[string]int64{
			"large": 11, // the first entry shows whether the stream is encrypted
			"large --cursor-file " + filepath.Join(t.TempDir(), "cursor"): 12,
			"diary --passphrase-file passphrase":                          20, // counting them needs their content
		} {
			received.Store(0)
			got, code := runInFolder(linked, "read --last 10 "+args)
			if code != exitOK || got != want {
				t.Errorf("%s: exit code %d and %d bytes, want %d", args, code, len(got), len(want))
			}
			if fetched := received.Load() * 3 / 4 / largeEntry; fetched > most { // base64 adds a third
				t.Errorf("%s has fetched %d entries, want at most %d", args, fetched, most)
			}
		}
	})
}

func TestLargeEntryIsFetchedOnce(t *testing.T) {
	folder := startReadRelay(t)
	runInFolder(folder, "append album cover")
	runInFolder(folder, "append album "+strings.Repeat("x", 300_000))
	forBothSources(t, func(t *testing.T, source func(http.Handler) http.Handler) {
		linked, received := behindProxy(t, folder, source)
		got, code := runInFolder(linked, "read album")
		if code != exitOK || len(got) != 300_007 || received.Load() > 450_000 {
			t.Errorf("got exit code %d and %d bytes, after fetching %d", code, len(got), received.Load())
		}
	})
}

// The line drops before a page of large entries is complete, and the small entries gave no warning.
func TestReadShortensFailedPage(t *testing.T) {
	folder := startReadRelay(t)
	for _, batch := range []struct{ size, count int }{{1, 200}, {largeEntry, 100}} {
		event := `{"event":{"type":"a","text":"` + strings.Repeat("x", batch.size) + `"}}`
		runInFolder(folder, `publish mixed {"events":[`+strings.Repeat(event+",", batch.count-1)+event+`]}`)
	}

	var dropouts atomic.Int64
	linked, _ := behindProxy(t, folder, func(relay http.Handler) http.Handler {
		return hideScan(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			response := httptest.NewRecorder()
			relay.ServeHTTP(response, r)
			if response.Body.Len() > 1<<20 && dropouts.Add(1) < 10 {
				panic(http.ErrAbortHandler)
			}
			maps.Copy(w.Header(), response.Header())
			w.Write(response.Body.Bytes())
		}))
	})

	want, _ := runInFolder(folder, "read mixed")
	got, code := runInFolder(linked, "read mixed")
	if n := dropouts.Load(); code != exitOK || got != want || n == 0 || n > 4 {
		t.Errorf("got exit code %d and %d of %d bytes, after %d dropouts", code, len(got), len(want), n)
	}
}

// A dropout repeats a page, so large entries need short pages.
func TestPagesOfLargeEntriesAreShort(t *testing.T) {
	folder := startReadRelay(t)
	linked, _ := behindProxy(t, folder, func(relay http.Handler) http.Handler {
		return hideScan(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			response := httptest.NewRecorder()
			relay.ServeHTTP(response, r)
			if response.Body.Len() > 1<<20 {
				t.Errorf("%s has %d bytes", r.URL, response.Body.Len())
			}
			maps.Copy(w.Header(), response.Header())
			w.Write(response.Body.Bytes())
		}))
	})

	got, code := runInFolder(linked, "read large")
	if code != exitOK || len(got) != 100*(largeEntry+1) {
		t.Errorf("got exit code %d and %d bytes", code, len(got))
	}
}
