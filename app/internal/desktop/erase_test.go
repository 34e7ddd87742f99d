//go:build !headless

package desktop

import (
	"context"
	"errors"
	"testing"

	"hearth/app/internal/server"
	"hearth/relay/admin"
)

// The relay runs again after an erasure, whether it succeeds or is canceled.
func TestEraseRunningRelay(t *testing.T) {
	r := startRestorer(t)
	wantAppendAt(t, r.backend, 1)

	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.EraseStream(canceled, notes); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
	wantAppendAt(t, r.backend, 2)

	check(t, r.EraseStream(t.Context(), notes))
	srv := r.owner().(*server.Server)
	if _, err := srv.Stream(t.Context(), notes); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("got %v, want ErrNotFound", err)
	}
	check(t, srv.ReleaseStream(t.Context(), notes))
	wantAppendAt(t, r.backend, 1)
}
