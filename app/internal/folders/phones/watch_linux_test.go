package phones

import (
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/waittest"
)

func TestWatchEdits(t *testing.T) {
	data := t.TempDir()
	changed := make(chan struct{}, 1)
	stop, ok := watchEdits(data, changed)
	defer stop()
	if !ok {
		needtest.Missing(t, "inotify is unavailable")
	}

	check(t, new(registry).write(data))
	waittest.Eventually(t, waitInterval, "a signal", func() bool { return len(changed) > 0 })
}
