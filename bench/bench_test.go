package main

import (
	"errors"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestMain lets the test binary act as the ceiling server.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == ceilingCommand {
		main()
		return
	}
	os.Exit(m.Run())
}

// tiny is the smallest usable configuration.
var tiny = config{
	rounds: 1, warmup: time.Millisecond, duration: 20 * time.Millisecond,
	entries: 1000, catchUp: 500, waiters: 10,
}

// Every scenario that supports the ceiling server produces a sample. The values are
// measurements, so the test does not judge them.
func TestMeasure(t *testing.T) {
	t.Setenv("GORACE", "atexit_sleep_ms=0") // the default adds a second to each server exit
	all := []*target{{kind: ceiling, name: "ceiling", command: func(_, address string) []string {
		return []string{os.Args[0], ceilingCommand, address}
	}}}
	b, err := newBench(tiny, t.TempDir(), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer b.close()
	b.targets = all
	results, err := b.measure(t.Context(), scenarios(tiny))
	if err != nil {
		t.Fatal(err)
	}

	sampled := make(map[string]int)
	for _, r := range results {
		sampled[r.scenario.name] += len(r.samples)
	}
	for _, s := range scenarios(tiny) {
		want := tiny.rounds
		if slices.Contains(s.skips, ceiling) {
			want = 0
		}
		if got := sampled[s.name]; got != want {
			t.Errorf("%s: got %d samples, want %d", s.name, got, want)
		}
	}
}

// Consecutive requests differ in content but not in length.
func TestAppendRequest(t *testing.T) {
	s := &server{address: "127.0.0.1:1", key: "k"}
	r := s.append(stream, 3, smallEntry)
	first := string(r.next())
	second := string(r.next())
	if first == second || len(first) != len(second) {
		t.Error("want two different requests of equal length")
	}
	for _, line := range []string{"POST /v1/streams/bench/entries HTTP/1.1\r\n", "Authorization: Bearer k\r\n"} {
		if !strings.Contains(first, line) {
			t.Errorf("the request lacks %q", line)
		}
	}
}

// The ceiling server returns the requested number of entries with a valid chain.
func TestCeilingPage(t *testing.T) {
	s := &ceilingServer{pages: make(map[string][]byte)}
	resp := httptest.NewRecorder()
	s.ServeHTTP(resp, httptest.NewRequest(http.MethodGet, "/v1/streams/bench/entries?limit=250", http.NoBody))
	if n, err := (&reader{verify: true}).consume(resp.Body.Bytes()); err != nil || n != 250 {
		t.Errorf("got %d entries, %v; want 250", n, err)
	}
}

// A long poll waits for a write after the last read, even if the write arrives first.
func TestCeilingWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &ceilingServer{pages: make(map[string][]byte), appended: make(chan struct{})}
		start := time.Now()
		s.wake()
		s.wait(nil)
		s.page("1")
		time.AfterFunc(time.Second, s.wake)
		s.wait(nil)
		if got := time.Since(start); got != time.Second {
			t.Errorf("waited %v, want 1s", got)
		}
	})
}

// The Hearth binary is required; the reference relay is optional.
func TestTargets(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	if _, err := targets(t.Context(), missing, ""); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without Hearth: got %v, want fs.ErrNotExist", err)
	}
	all, err := targets(t.Context(), "true", missing)
	if err != nil || len(all) != 2 {
		t.Errorf("without the reference relay: got %d targets, %v; want 2", len(all), err)
	}
}
