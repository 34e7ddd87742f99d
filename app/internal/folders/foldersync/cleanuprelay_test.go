package foldersync

import "testing"

func TestCleanupRefusesACopyOfTheFoldersRelay(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, photos(1))
	a.apply(files{"photos/0": gone})
	syncAll(a)

	copied := &world{t: t, key: w.key}
	copied.start(w.backUp())
	elsewhere := copied.computer("elsewhere")

	cleanup := w.openCleanup(a)
	defer cleanup.Close()
	plan := cleanup.mustPlan(t, keepNothing)

	cleanup.RequireRelay(elsewhere.o.Relay)
	_, err := cleanup.Run(t.Context(), plan, nil)
	wantError(t, err, ErrNotOwner)

	cleanup.RequireRelay(a.o.Relay)
	freed, err := cleanup.Run(t.Context(), plan, nil)
	if err != nil || freed == 0 {
		t.Errorf("on the folder's relay: freed %d bytes, error %v", freed, err)
	}
}
