package foldersync

import (
	"context"
	"testing"
)

func TestCanceledLeaveOffKeepsSyncing(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"photos/1": "1"})
	ctx, cancel := context.WithCancel(t.Context())
	_, err := a.LeaveOff(ctx, []string{"photos"}, func(Freed) { cancel() })
	wantError(t, err, context.Canceled)

	want := files{"photos/1": "edited", "photos/2": "2"}
	a.apply(want)
	syncAll(a, b)
	wantFiles(want, b)
}
