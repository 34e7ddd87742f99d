package mdns

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
)

// Old addresses are listed, most recent first, until they are used again. An empty
// announcement is ignored.
func TestAddressHistory(t *testing.T) {
	var p addressHistory
	beginning := time.Now()
	for i, step := range []struct {
		addrs []string
		want  []string
	}{
		{[]string{"10.0.0.1", "fd00::1"}, nil},
		{nil, nil},
		{[]string{"10.0.0.1", "fd00::1"}, nil},
		{[]string{"10.0.0.2", "fd00::1"}, []string{"10.0.0.1"}},
		{[]string{"10.0.0.3", "fd00::1"}, []string{"10.0.0.2", "10.0.0.1"}},
		{[]string{"10.0.0.1", "fd00::1"}, []string{"10.0.0.3", "10.0.0.2"}},
	} {
		var announced []admin.Announcement
		for _, addr := range step.addrs {
			announced = append(announced, admin.Announcement{Addresses: []string{addr}})
		}
		p.record(announced, beginning.Add(time.Duration(i)*time.Minute))
		if diff := cmp.Diff(step.want, p.addresses()); diff != "" {
			t.Errorf("step %d: %s", i, diff)
		}
	}
	for i := range 3 * maxOldAddrs {
		p.record([]admin.Announcement{{Addresses: []string{fmt.Sprintf("10.1.0.%d", i)}}}, beginning.Add(time.Hour+time.Duration(i)*time.Minute))
	}
	if all := p.addresses(); len(all) != maxOldAddrs || all[0] != fmt.Sprintf("10.1.0.%d", 3*maxOldAddrs-2) {
		t.Errorf("got %v, want only the most recent addresses", all)
	}
}
