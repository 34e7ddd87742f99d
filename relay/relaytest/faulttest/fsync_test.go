//go:build unix

package faulttest_test

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/relaytest"
)

// TestResponseFollowsSync checks with strace that each append is acknowledged only after
// the WAL is synced, with no WAL write in between. New parent folders must be synced
// before the first response.
func TestResponseFollowsSync(t *testing.T) {
	for _, call := range []string{"fsync", "fdatasync"} {
		t.Run(call, func(t *testing.T) { testResponseFollowsSync(t, call) })
	}
}

func testResponseFollowsSync(t *testing.T, call string) {
	strace := needtest.Program(t, "strace")
	trace := filepath.Join(t.TempDir(), "trace")
	parent := t.TempDir()
	p := startProcess(t, filepath.Join(parent, "new", "data"), strace, "-E", envSyncCall+"="+call,
		"-f", "-y", "-s", "16", "-o", trace, "-e", "trace=write,pwrite64,fsync,fdatasync")
	transport := &http.Transport{}
	c := &http.Client{Transport: transport}
	const batches = 20
	for range batches {
		body, err := cbor.Marshal(relaytest.Batch{Epoch: 1, Entries: [][]byte{make([]byte, 300)}})
		if err != nil {
			t.Fatal(err)
		}
		var written relaytest.Written
		if status, err := relaytest.Request(c, http.MethodPost, "http://"+p.address+"/v1/streams/notes/entries", body, &written); err != nil || status != http.StatusOK {
			t.Fatalf("status %d, %v", status, err)
		}
	}
	transport.CloseIdleConnections()
	p.kill() // kills both strace and the relay
	text, err := os.ReadFile(trace)
	if err != nil {
		t.Fatal(err)
	}
	started, _, _ := strings.Cut(string(text), "HTTP/1.1 200")
	for _, folder := range []string{parent, filepath.Join(parent, "new"), filepath.Join(parent, "new", "data")} {
		if !regexp.MustCompile(`sync\(\d+<` + regexp.QuoteMeta(folder) + `>`).MatchString(started) {
			t.Errorf("%s was not synced before the first response", folder)
		}
	}
	responses, syncs := checkTrace(t, string(text))
	if responses != batches {
		t.Errorf("trace has %d responses, want %d", responses, batches)
	}
	if !regexp.MustCompile(call + `\(\d+<[^>]*hearth\.db-wal>`).Match(text) {
		t.Errorf("the WAL was not synced with %s", call)
	}
	t.Logf("%d responses, %d WAL syncs", responses, syncs)
}

var (
	walWrite      = regexp.MustCompile(`^\d+ +pwrite64\(\d+<[^>]*hearth\.db-wal>`)
	walSync       = regexp.MustCompile(`^(\d+) +f(?:data)?sync\(\d+<[^>]*hearth\.db-wal>(.*)`)
	syncResumed   = regexp.MustCompile(`^(\d+) +<\.\.\. f(?:data)?sync resumed>`)
	responseWrite = regexp.MustCompile(`^\d+ +write\(\d+<(?:TCP|socket):[^>]*>, "HTTP/1\.1 200`)
)

// checkTrace checks the order of WAL writes, syncs and responses.
func checkTrace(t *testing.T, trace string) (responses, syncs int) {
	t.Helper()
	synced := false                  // the WAL was synced after its last write
	pending := make(map[string]bool) // threads with a sync in progress that began after the last write
	for line := range strings.Lines(trace) {
		switch {
		case walWrite.MatchString(line):
			synced = false
			clear(pending)
		case walSync.MatchString(line):
			call := walSync.FindStringSubmatch(line)
			if strings.Contains(call[2], "unfinished") {
				pending[call[1]] = true
			} else if strings.Contains(call[2], "= 0") {
				synced = true
				syncs++
			}
		case syncResumed.MatchString(line) && strings.Contains(line, "= 0"):
			if pending[syncResumed.FindStringSubmatch(line)[1]] {
				synced = true
				syncs++
			}
		case responseWrite.MatchString(line):
			responses++
			if !synced {
				t.Errorf("response sent before the WAL was synced: %s", line)
			}
			synced = false // each response needs its own sync
		}
	}
	return responses, syncs
}
