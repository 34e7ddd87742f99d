package wake

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestYieldToForegroundWaitsForAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		NoteForeground()
		time.AfterFunc(foregroundTime/2, NoteForeground)

		YieldToForeground(t.Context())
		if got, want := time.Since(start), foregroundTime*3/2; got != want {
			t.Errorf("waited %v, want %v", got, want)
		}
	})
}
