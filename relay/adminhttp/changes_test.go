package adminhttp_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// hangTimeout is long enough that only a hang reaches it.
const hangTimeout = time.Minute

func awaitChange(t *testing.T, changed <-chan struct{}, what string) {
	t.Helper()
	select {
	case <-changed:
	case <-time.After(hangTimeout):
		t.Fatalf("no notification for %s", what)
	}
}

// countingOwner counts the active subscriptions to Changes.
type countingOwner struct {
	admin.Owner
	following *atomic.Int32
}

func (c countingOwner) Changes() (<-chan struct{}, func()) {
	changed, stop := c.Owner.Changes()
	c.following.Add(1)
	return changed, func() { stop(); c.following.Add(-1) }
}

// A client is notified on connect and after each write. Stopping it removes the
// subscription.
func TestChanges(t *testing.T) {
	r, url := start(t)
	following := new(atomic.Int32)
	r.SetOwner(countingOwner{r.Owner(), following})
	c := client(t, r, url)
	changed, stop := c.Changes()
	awaitChange(t, changed, "the connection")
	for range 3 {
		write(t, url, "notes", "one")
		awaitChange(t, changed, "a write")
	}
	stop()
	for end := time.Now().Add(hangTimeout); following.Load() > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("got %d subscriptions, want 0", following.Load())
		}
	}
}

// The number of followers is limited, and a disconnect frees a slot.
func TestChangesBounded(t *testing.T) {
	r, url := start(t)
	follow := func() (*http.Response, context.CancelFunc) {
		ctx, cancel := context.WithCancel(t.Context())
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/admin/changes", http.NoBody)
		if err != nil {
			t.Fatal(err)
		}
		adminhttp.SetRevision(request)
		request.Header.Set("Authorization", "Bearer "+r.OwnerToken())
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		return response, cancel
	}
	var last context.CancelFunc
	for n := range 16 {
		response, cancel := follow()
		defer response.Body.Close()
		defer cancel()
		if last = cancel; response.StatusCode != http.StatusOK {
			t.Fatalf("follower %d: got %s, want 200", n, response.Status)
		}
	}
	response, cancel := follow()
	response.Body.Close()
	cancel()
	if response.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("over the limit: got %s, want 503", response.Status)
	}
	last()
	for status := 0; status != http.StatusOK; {
		response, cancel := follow()
		status = response.StatusCode
		response.Body.Close()
		cancel()
	}
}

// Followers do not block shutdown. They are notified of it, and reconnect to the new
// address with the new token.
func TestChangesFollowRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var endpoint atomic.Pointer[[2]string]
	begin := func() (end func()) {
		r, err := relay.Open(t.Context(), dir, relay.Options{})
		if err != nil {
			t.Fatal(err)
		}
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		served := make(chan error, 1)
		go func() { served <- r.Serve(l) }()
		endpoint.Store(&[2]string{"http://" + l.Addr().String(), r.OwnerToken()})
		return func() {
			if err := errors.Join(r.Shutdown(context.Background()), <-served); err != nil {
				t.Error(err)
			}
		}
	}
	end := begin()
	c := adminhttp.NewClient(func() (string, string, error) { p := endpoint.Load(); return p[0], p[1], nil })
	defer c.Close()
	changed, stop := c.Changes()
	defer stop()
	awaitChange(t, changed, "the connection")

	end()
	awaitChange(t, changed, "the shutdown")
	_, err := c.Overview(t.Context())
	if unreachable, ok := errors.AsType[*adminhttp.UnreachableError](err); !ok || unreachable.URL != endpoint.Load()[0] {
		t.Errorf("got %v, want an UnreachableError", err)
	}
	end = begin()
	awaitChange(t, changed, "the restart")
	if _, err := c.Overview(t.Context()); err != nil {
		t.Error(err)
	}
	stop()
	end()
}

func TestFindError(t *testing.T) {
	want := errors.New("not running")
	c := adminhttp.NewClient(func() (string, string, error) { return "", "", want })
	defer c.Close()
	if _, err := c.Overview(t.Context()); !errors.Is(err, want) {
		t.Error(err)
	}
}
