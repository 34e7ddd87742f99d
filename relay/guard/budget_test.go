package guard

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// withLocalAddr returns r's context with the server address set to addr.
func withLocalAddr(r *http.Request, addr string) context.Context {
	tcp, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		panic(err)
	}
	return context.WithValue(r.Context(), http.LocalAddrContextKey, net.Addr(tcp))
}

// Reserve blocks until memory is released or the timeout expires.
func TestBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget(100)
		all, err := b.Reserve(t.Context(), 1000) // capped at the budget size
		if err != nil {
			t.Fatal(err)
		}
		start := time.Now()
		if _, err := b.Reserve(t.Context(), 1); !errors.Is(err, ErrBusy) {
			t.Errorf("error %v, want ErrBusy", err)
		}
		if waited := time.Since(start); waited != reserveTimeout {
			t.Errorf("waited %v, want %v", waited, reserveTimeout)
		}

		got := make(chan error)
		go func() {
			part, err := b.Reserve(t.Context(), 60)
			if err == nil {
				part.Release()
			}
			got <- err
		}()
		synctest.Wait()
		all.Shrink(40)
		if err := <-got; err != nil {
			t.Errorf("Reserve after Shrink: %v", err)
		}
		all.Shrink(70) // does not grow
		all.Release()
		all.Release()
		again, err := b.Reserve(t.Context(), 100)
		if err != nil {
			t.Fatal(err)
		}
		again.Release()
	})
}

func TestBudgetCancelled(t *testing.T) {
	b := NewBudget(1)
	all, err := b.Reserve(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer all.Release()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := b.Reserve(ctx, 1); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want context.Canceled", err)
	}
}

// Small reservations succeed while large ones are blocked.
func TestLanes(t *testing.T) {
	lanes := NewLanes(smallSize, 10*smallSize)
	all, err := lanes.Reserve(t.Context(), 10*smallSize)
	if err != nil {
		t.Fatal(err)
	}
	defer all.Release()
	waitCtx, cancel := context.WithCancel(t.Context())
	errc := make(chan error)
	go func() {
		_, err := lanes.Reserve(waitCtx, smallSize+1)
		errc <- err
	}()
	small, err := lanes.Reserve(t.Context(), smallSize)
	if err != nil {
		t.Fatalf("small reservation: %v", err)
	}
	small.Release()
	cancel()
	if err := <-errc; !errors.Is(err, context.Canceled) {
		t.Errorf("large reservation: got %v, want context.Canceled", err)
	}
}
