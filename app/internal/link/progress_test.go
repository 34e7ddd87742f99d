package link

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// A router forgets all connections. An app then keeps a new connection busy, from before the next probe.
func TestForgottenConnections(t *testing.T) {
	needtest.Long(t, "waits for a probe to time out")
	t.Parallel()

	var mu sync.Mutex
	live := make(map[string]bool) // by the client's address
	waits := make(chan struct{}, 2)
	l := startLink(t, startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		wasLive, known := live[r.RemoteAddr]
		if !known {
			live[r.RemoteAddr] = true
		}
		mu.Unlock()

		if r.URL.Path == "/v1/wait" {
			waits <- struct{}{}
		}
		if known && !wasLive || r.URL.Path == "/v1/wait" {
			<-r.Context().Done()
		}
	}), config.File{})
	waitFor(t, l, computer.LinkConnected)

	ended := make(chan response, 1)
	go func() { ended <- do(t, l, "/v1/wait", "") }()
	<-waits
	mu.Lock()
	for addr := range live {
		live[addr] = false
	}
	mu.Unlock()

	apptest.Eventually(t, "the long poll ends", func() bool {
		do(t, l, "/health", "").want(t, http.StatusOK, "") // its connection stays
		time.Sleep(100 * time.Millisecond)
		return len(ended) > 0
	})
	r := <-ended
	r.want(t, http.StatusServiceUnavailable, "no response")
}
