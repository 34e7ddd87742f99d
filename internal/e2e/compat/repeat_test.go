package compat

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

// forgetfulDevice returns a server that drops its first response, and the number of its requests.
func forgetfulDevice(t *testing.T) (*httptest.Server, *atomic.Int32) {
	requests := new(atomic.Int32)
	device := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if requests.Add(1) == 1 {
			panic(http.ErrAbortHandler)
		}
	}))
	t.Cleanup(device.Close)
	return device, requests
}

// A rule of the release repeats an unanswered request only if it is safe to repeat.
func TestReleasedSafeToRepeat(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		line     string // of the rule
		status   string
		requests int32
	}{
		{"default", "", "dead_lettered", 1},
		{"unsafe", "safe_to_repeat: false", "dead_lettered", 1},
		{"safe", "safe_to_repeat: true", "succeeded", 2},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			released, current := programsAfterTwelfthRelease(t)
			current.data = released.data
			device, requests := forgetfulDevice(t)

			stop := released.serve(t)
			released.run(t, "allowlist", "add", device.Listener.Addr().String())
			released.applyRule(t, fmt.Sprintf(`name: gate
streams: [house]
when: {filter: {kind: on, types: [car]}}
then: {action: webhook, params: {url: %q}}
%s`, device.URL, test.line))
			rule := released.await(t, `"safe_to_repeat"`, 1, "rules", "show", "gate", "--json")
			stop()

			current.serve(t)
			compareJSON(t, "rules show", rule, current.run(t, "rules", "show", "gate", "--json"))
			current.run(t, "publish", "house", `{"type":"car"}`)
			current.await(t, `"`+test.status+`"`, 1, "runs", "list", "--json")
			if got := requests.Load(); got != test.requests {
				t.Errorf("the device got %d requests, want %d", got, test.requests)
			}
		})
	}
}
