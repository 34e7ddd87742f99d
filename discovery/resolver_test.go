package discovery

import (
	"fmt"
	"testing"

	"github.com/miekg/dns"
)

func TestHostAddresses(t *testing.T) {
	p := packet{conn: &conn{iface: iface{name: "eth0"}}, msg: new(dns.Msg)}
	for _, text := range []string{
		"nas.local. 120 AAAA fe80::1", "nas.local. 120 AAAA fd77::1", "NAS.local. 120 A 10.77.0.1", "nas.local. 120 A 10.77.0.1",
		"nas.local. 0 A 10.77.0.2", "other.local. 120 A 10.77.0.3", "nas.local. 120 A 127.0.0.1", "nas.local. 120 A 0.0.0.0", "nas.local. 120 TXT a",
	} {
		rr, err := dns.NewRR(text)
		if err != nil {
			t.Fatal(err)
		}
		p.msg.Answer = append(p.msg.Answer, rr)
	}
	for response, want := range map[bool]string{false: "[]", true: "[10.77.0.1 fd77::1 fe80::1%eth0]"} {
		p.msg.Response = response
		if got := fmt.Sprint(p.addHostAddresses(nil, "nas.local.")); got != want {
			t.Errorf("response %t: got %s, want %s", response, got, want)
		}
	}
}
