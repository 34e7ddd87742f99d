package adminservice

import (
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/wake"
)

func TestDigestsWaitWhileTheUserScrolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		digests := NewDigests(func() int { return 0 })
		start := time.Now()
		wake.NoteForeground()

		digests.pause(t.Context(), start)
		if time.Since(start) == 0 {
			t.Error("the next step starts while the user scrolls")
		}
	})
}
