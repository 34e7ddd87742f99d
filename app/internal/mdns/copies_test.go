package mdns

import (
	"context"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatchCopies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		other := netip.MustParseAddrPort("192.0.2.2:2451")
		var running atomic.Bool
		var checks atomic.Int64
		isCopy := func(_ context.Context, addr netip.AddrPort) bool {
			checks.Add(1)
			return addr == other && running.Load()
		}
		var state atomic.Pointer[copies]
		claims := make(chan netip.AddrPort)
		go watchCopies(t.Context(), claims, isCopy, func(c copies) { state.Store(&c) })
		wantAfter := func(d time.Duration, recent bool, addrs ...netip.AddrPort) {
			t.Helper()
			time.Sleep(d + time.Millisecond)
			if got := state.Load(); got.recent != recent || !slices.Equal(got.running, addrs) {
				t.Fatalf("got %+v, want %v and recent %t", got, addrs, recent)
			}
		}

		// Claims without proof raise no alarm and are checked once, up to a limit.
		for port := range uint16(100) {
			claims <- netip.AddrPortFrom(other.Addr(), port)
		}
		wantAfter(time.Hour, false)
		if n := checks.Load(); n != maxClaims {
			t.Errorf("%d checks, want %d", n, maxClaims)
		}

		running.Store(true)
		claims <- other
		wantAfter(claimDelay, true, other)
		wantAfter(24*time.Hour, true, other)

		running.Store(false)
		wantAfter(copyCheckInterval, true)
		running.Store(true) // without a new claim
		wantAfter(copyCheckInterval, true, other)

		running.Store(false)
		wantAfter(copyMemory-copyCheckInterval, true)
		wantAfter(2*copyCheckInterval, false)
	})
}
