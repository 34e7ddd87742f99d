package guard

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
)

func requestFrom(addr string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
	r.RemoteAddr = addr
	return r
}

// Client identity ignores the parts of an address that a client can choose.
func TestClients(t *testing.T) {
	for name, tt := range map[string]struct {
		one, other string
		same       bool
	}{
		"another port":           {"192.0.2.1:1", "192.0.2.1:2", true},
		"another address":        {"192.0.2.1:1", "192.0.2.2:1", false},
		"IPv4 in IPv6":           {"192.0.2.1:1", "[::ffff:192.0.2.1]:1", true},
		"another IPv6 interface": {"[2001:db8::1]:1", "[2001:db8::ff:2]:1", true},
		"another IPv6 network":   {"[2001:db8::1]:1", "[2001:db8:0:1::1]:1", false},
		"another zone":           {"[fe80::1%eth0]:1", "[fe80::1%eth1]:1", true},
		"unknown":                {"@", "", true},
		"unknown and known":      {"@", "192.0.2.1:1", false},
	} {
		if same := clientOf(requestFrom(tt.one)) == clientOf(requestFrom(tt.other)); same != tt.same {
			t.Errorf("%s: unexpected same client = %v", name, same)
		}
	}
}

// A client that has exhausted its share waits without blocking others.
func TestShares(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(400)
		slow, other := b.Share(requestFrom("192.0.2.1:1")), b.Share(requestFrom("192.0.2.2:1"))
		if _, err := slow.Reserve(t.Context(), 0); err != nil { // reserves nothing
			t.Fatal(err)
		}
		first, err := slow.Reserve(t.Context(), 60)
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := slow.TryReserve(41); ok {
			t.Error("client exceeded its share")
		}
		got := make(chan error)
		go func() {
			r, err := slow.Reserve(t.Context(), 1000) // capped at the share size
			if err == nil {
				r.Release()
			}
			got <- err
		}()
		synctest.Wait()
		for range 3 { // a full share each time
			r, err := other.Reserve(t.Context(), 100)
			if err != nil {
				t.Fatal(err)
			}
			r.Shrink(1)
			r.Release()
			r.Release()
		}
		first.Release()
		if err := <-got; err != nil {
			t.Errorf("Reserve after Release: %v", err)
		}
		if len(b.clients) != 0 {
			t.Errorf("%d idle clients are still tracked, want 0", len(b.clients))
		}
	})
}

// A timeout or cancellation leaks nothing, whether the share or the whole budget is
// exhausted.
func TestSharesBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(400)
		clientShare := b.Share(requestFrom("192.0.2.1:1"))
		check := func(hold Room, n int64) {
			t.Helper()
			held, err := hold.Reserve(t.Context(), n)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := clientShare.Reserve(t.Context(), 100); !errors.Is(err, ErrBusy) {
				t.Errorf("error %v, want ErrBusy", err)
			}
			canceled, cancel := context.WithCancel(t.Context())
			cancel()
			if _, err := clientShare.Reserve(canceled, 100); !errors.Is(err, context.Canceled) {
				t.Errorf("error %v, want context.Canceled", err)
			}
			held.Release()
			if len(b.clients) != 0 || !b.sem.TryAcquire(400) {
				t.Error("reservation leaked")
			}
			b.sem.Release(400)
		}
		check(clientShare, 1)
		check(b, 400)
	})
}

// Shares apply to each tier separately.
func TestLanesShare(t *testing.T) {
	lanes := NewLanes(numShares*smallSize, numShares*10*smallSize)
	clientShare := lanes.Share(requestFrom("192.0.2.1:1"))
	for _, n := range []int64{smallSize, 10 * smallSize} {
		r, err := clientShare.Reserve(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		defer r.Release()
		if _, ok := clientShare.TryReserve(n); ok {
			t.Errorf("size %d: client exceeded its share", n)
		}
		if r, ok := lanes.Share(requestFrom("192.0.2.2:1")).TryReserve(n); ok {
			defer r.Release()
		} else {
			t.Errorf("size %d: TryReserve failed for a second client", n)
		}
	}
}
