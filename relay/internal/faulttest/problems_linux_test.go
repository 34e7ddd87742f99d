package faulttest_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"hearth/relay/console"
	"hearth/relay/consolehttp"
	"hearth/relay/internal/relaytest"
)

// A channel learns of a disk that accepts no writes at all.
func TestDiskProblemsReachChannel(t *testing.T) {
	for title, errno := range map[string]syscall.Errno{"disk full": syscall.ENOSPC, "database failing": syscall.EIO} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			d := mountFaultDisk(t)
			var reported atomic.Bool
			channel := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), `"title":"Hearth: `+title) {
					reported.Store(true)
				}
			}))
			defer channel.Close()
			p := startProcess(t, d.dir, "env", envServeChannel+"="+channel.URL)
			d.fail(fault{opWrite, "", errno})
			if code, err := tryAppend(channel.Client(), "http://"+p.address, "notes", []byte("x")); code == "" {
				t.Fatalf("the write was not refused: %v", err)
			}
			owner := consolehttp.NewClient(func() (url, token string, err error) { return "http://" + p.address, p.token, nil })
			defer owner.Close()
			_, _ = owner.Verify(t.Context(), console.StreamRef{}, func(_, _ uint64) {}) // only triggers the next check early
			relaytest.Eventually(t, "a message", reported.Load)
		})
	}
}
