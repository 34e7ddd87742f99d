package faulttest_test

import (
	"fmt"
	"net/http"
	"syscall"
	"testing"
	"time"
)

// TestAutomationsOnFullDisk fills the disk under active automations. The health check
// must fail. Once space is available, every effect must occur exactly once and in order,
// even after a kill.
func TestAutomationsOnFullDisk(t *testing.T) {
	for _, killed := range []bool{false, true} {
		t.Run(fmt.Sprintf("killed=%v", killed), func(t *testing.T) {
			t.Parallel()
			d := mountFaultDisk(t)
			c := &http.Client{Transport: &http.Transport{}}
			defer c.CloseIdleConnections()
			o := owner{process: startProcess(t, d.dir), t: t, client: c}
			o.installAutomations()
			healthy := func(want int) {
				t.Helper()
				for got := 0; got != want; time.Sleep(10 * time.Millisecond) { // bounded by the test timeout
					got, _ = getStatus(c, "http://"+o.address+"/health")
				}
			}
			orders := 0
			for ; orders < 20; orders++ {
				if got, err := o.order(orders); got != http.StatusOK {
					t.Fatalf("order %d: status %d, %v; want 200", orders, got, err)
				}
			}
			d.fail(fault{opWrite, "hearth.db-wal", syscall.ENOSPC})
			if got, err := o.order(orders); got != http.StatusInsufficientStorage {
				t.Errorf("order on a full disk: status %d, %v; want 507", got, err)
			}
			healthy(http.StatusServiceUnavailable)
			if killed {
				o.kill()
				d.fail()
				o.process = startProcess(t, d.dir)
			}
			d.fail()
			healthy(http.StatusOK)
			for ; orders < 25; orders++ {
				if got, err := o.order(orders); got != http.StatusOK {
					t.Errorf("order %d after recovery: status %d, %v; want 200", orders, got, err)
				}
			}
			o.waitIdle()
			checkEffects(t, o, orders)
			o.kill()
		})
	}
}
