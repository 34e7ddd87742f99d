package faulttest_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/adminhttp"
	"hearth/relay/adminservice"
	"hearth/relay/automation/actions"
	"hearth/relay/relaytest"
)

// startChannel returns a push server and a function that reports whether it has received a
// problem with the given title.
func startChannel(t *testing.T, title string) (channel *httptest.Server, reported func() bool) {
	var received atomic.Bool
	channel = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), `"title":"Hearth: `+title) {
			received.Store(true)
		}
		_, _ = io.WriteString(w, `{"id":"a1","event":"message"}`)
	}))
	t.Cleanup(channel.Close)
	return channel, received.Load
}

// wantProblem starts a relay on dir, verifies it and waits for a problem to reach a channel.
func wantProblem(t *testing.T, dir, title string) {
	t.Helper()
	channel, reported := startChannel(t, title)
	var o relay.Options
	o.Automations.Actions.Channels = map[string]actions.Channel{"phone": {Type: admin.ChannelNtfy, URL: channel.URL, Topic: "house", Problems: true}}
	if _, err := relaytest.StartWith(t, dir, o).Owner().Verify(t.Context(), admin.StreamRef{}, func(_, _ uint64) {}); err != nil {
		t.Fatal(err)
	}
	relaytest.Eventually(t, title, reported)
}

func TestLowDiskReachesChannel(t *testing.T) {
	for size, title := range map[string]string{"400m": "low disk space", "200m": "disk full"} {
		disk := t.TempDir()
		mounttest.Tmpfs(t, disk, size)
		wantProblem(t, filepath.Join(disk, "data"), title)
	}
}

func TestCorruptionReachesChannel(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("original entry"))
	srv.Stop(t)
	path := filepath.Join(dir, "hearth.db")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, bytes.ReplaceAll(data, []byte("original entry"), []byte("modified entry")), 0o600); err != nil {
		t.Fatal(err)
	}
	wantProblem(t, dir, "corrupt data")
}

// A channel learns of a disk that accepts no writes at all.
func TestDiskProblemsReachChannel(t *testing.T) {
	for title, errno := range map[string]syscall.Errno{"disk full": syscall.ENOSPC, "database failing": syscall.EIO} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			d := mountFaultDisk(t)
			channel, reported := startChannel(t, title)
			p := startProcess(t, d.dir, "env", envServeChannel+"="+channel.URL)
			d.fail(fault{opWrite, "", errno})
			if code, err := tryAppend(channel.Client(), "http://"+p.address, "notes", []byte("x")); code == "" {
				t.Fatalf("the write was not refused: %v", err)
			}
			owner := adminhttp.NewClient(func() (url, token string, err error) { return "http://" + p.address, p.token, nil })
			defer owner.Close()
			_, _ = owner.Verify(t.Context(), admin.StreamRef{}, func(_, _ uint64) {}) // only triggers the next check early
			relaytest.Eventually(t, "a message", reported)
		})
	}
}

// The problem ends when space is freed, although the disk is still low.
func TestFullDiskEnds(t *testing.T) {
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, "16m")
	srv := relaytest.Start(t, filepath.Join(disk, "data"))
	isFull := func() bool { return adminservice.Problems(t.Context(), srv.Owner()).Has(problem.DiskFull) }

	_ = os.WriteFile(filepath.Join(disk, "filler"), make([]byte, 16<<20), 0o600) // it does not fit
	if status := srv.Append(t, "notes", 1, []byte("a")); status != http.StatusInsufficientStorage || !isFull() {
		t.Fatalf("got status %d, want a refusal and a problem", status)
	}

	if err := syscall.Mount("tmpfs", disk, "tmpfs", syscall.MS_REMOUNT, "size=1g"); err != nil {
		t.Fatal(err)
	}
	relaytest.Eventually(t, "the problem to end", func() bool { return !isFull() })
}

// Refusals must not use up the floor of a disk that also holds the log.
func TestLogLeavesFloor(t *testing.T) {
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, "4m")
	log, err := os.Create(filepath.Join(disk, "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	srv := relaytest.StartWith(t, filepath.Join(disk, "data"), relay.Options{Logger: slog.New(slog.NewTextHandler(log, nil))})

	const left = 200 << 10 // below the floor, and less than a line for each refusal
	free, _ := diskspace.Of(disk)
	if err := os.WriteFile(filepath.Join(disk, "filler"), make([]byte, free-left), 0o600); err != nil {
		t.Fatal(err)
	}
	for range 1000 {
		if status := srv.Append(t, "notes", 1, []byte("a")); status != http.StatusInsufficientStorage {
			t.Fatalf("got status %d, want a refusal", status)
		}
	}

	if free, _ := diskspace.Of(disk); free < left/2 {
		t.Errorf("only %d bytes are free", free)
	}
}

// A quota looks like a failing disk, so the problem and the error of a start name both causes.
func TestQuotaIsNamedAsCause(t *testing.T) {
	d := mountFaultDisk(t)
	p := startProcess(t, d.dir)
	d.fail(fault{opWrite, "hearth.db-wal", syscall.EDQUOT})
	c := &http.Client{Transport: &http.Transport{}}
	defer c.CloseIdleConnections()
	if code, err := tryAppend(c, "http://"+p.address, "notes", []byte("x")); code == "" {
		t.Fatalf("the write was not refused: %v", err)
	}

	owner := adminhttp.NewClient(func() (url, token string, err error) { return "http://" + p.address, p.token, nil })
	defer owner.Close()
	relaytest.Eventually(t, "advice about a quota", func() bool {
		return slices.ContainsFunc(adminservice.Problems(t.Context(), owner), func(p admin.Problem) bool {
			return p.Code == problem.DatabaseFailing && strings.Contains(p.Advice, "quota")
		})
	})
	p.kill()

	d.fail(fault{opWrite, "hearth.db-shm", syscall.EDQUOT})
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // in case the relay starts
	defer cancel()
	start := exec.CommandContext(ctx, self)
	start.Env = append(os.Environ(), envServeDir+"="+d.dir)
	if out, err := start.CombinedOutput(); err == nil || !strings.Contains(string(out), "a disk quota may be used up") {
		t.Errorf("got %q, %v; want a failure that names a quota", out, err)
	}
}
