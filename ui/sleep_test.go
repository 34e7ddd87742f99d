package ui

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatchSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slept, calls atomic.Int64
		now := func() time.Time { return time.Now().Add(time.Duration(slept.Load())) }
		go watchSleep(t.Context(), now, func() { calls.Add(1) })
		synctest.Wait()

		for jump, want := range map[time.Duration]int64{0: 0, time.Second: 0, -time.Hour: 0, 10 * time.Second: wakeCalls, 8 * time.Hour: wakeCalls} {
			slept.Add(int64(jump))
			time.Sleep(time.Minute)
			if got := calls.Swap(0); got != want {
				t.Errorf("got %d calls after a jump of %v, want %d", got, jump, want)
			}
		}
	})
}
