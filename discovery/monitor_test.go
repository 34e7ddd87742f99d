package discovery

import (
	"testing"
	"time"
)

// After a suspend, interfaces are reopened and treated as new. Otherwise sockets stay
// open.
func TestPollAfterSuspend(t *testing.T) {
	n := newInterfaceMonitor(loopback(t))
	defer n.close()
	now := time.Now()
	first := n.poll(now)
	if len(first) != 1 || first[0].before != nil || first[0].after == nil {
		t.Fatalf("first poll = %+v, want one added interface", first)
	}
	if again := n.poll(now.Add(pollInterval)); len(again) > 0 {
		t.Errorf("second poll = %+v, want no changes", again)
	}
	after := n.poll(now.Add(time.Hour))
	if len(after) != 2 {
		t.Fatalf("poll after suspend = %+v, want two changes", after)
	}
	for _, ch := range after {
		if (ch.before == nil) == (ch.after == nil) {
			t.Errorf("change = %+v, want an addition or a removal", ch)
		}
	}
}
