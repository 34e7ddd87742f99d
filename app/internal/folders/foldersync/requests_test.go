package foldersync

import (
	"net/http"
	"sync/atomic"
	"testing"
)

// countRequests returns the number of requests that c sends to open its folder and sync it.
func (c *machine) countRequests() int64 {
	var requests atomic.Int64
	count := func(http.ResponseWriter, *http.Request) bool {
		requests.Add(1)
		return false
	}

	c.withFakeClock(count, func() {}) // which opens and syncs
	return requests.Load()
}

// Each request costs a round trip, which decides the speed on a slow connection.
func TestRequestsPerSync(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"note": "1"})
	backup := w.backUp()
	want := func(step string, c *machine, limit int64) {
		t.Helper()
		if got := c.countRequests(); got > limit {
			t.Errorf("%s took %d requests, want at most %d", step, got, limit)
		}
	}

	want("no change", a, 3)

	a.write(files{"note": "2"})
	want("sending an edit", a, 6)
	want("receiving an edit", b, 5)

	w.restore(backup)
	want("recovering from a restore", a, 8)
}
