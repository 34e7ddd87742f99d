package discovery

import (
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
)

const testTypeFQDN = testType + "." + domain

var hearth = Service{Type: testType, Name: "Käthe's Haus 1.0", ID: "0123456789abcdef", Port: 2451, TXT: []string{"v=1", "name=Käthe's Haus 1.0"}}

// resolvedAs returns the expected view of s from another host.
func resolvedAs(s Service, label string, addresses ...string) serviceView {
	return serviceView{
		Instance: label, Host: HostName(s.ID) + ".", Port: s.Port, Addresses: addresses,
		TXT: parseTXT(escapeTXT(append([]string{"id=" + s.ID}, s.TXT...))),
	}
}

// announced returns the announcer's expected view of itself.
func announced(label string, addresses ...string) serviceView {
	return serviceView{Instance: label, Host: nic, Addresses: addresses}
}

// zeroconf starts python-zeroconf in ns on the given comma-separated addresses.
func zeroconf(t *testing.T, ns, addresses, what string, args ...string) *process {
	t.Helper()
	python := needtest.Python(t)
	return start(t, ns, []string{"PYTHONUNBUFFERED=1"}, slices.Concat([]string{python, "testdata/zeroconf_peer.py", what, addresses}, args)...)
}

// avahi starts avahi-daemon in ns and polls it with avahi-browse.
func avahi(t *testing.T, ns string) *process {
	t.Helper()
	for _, program := range []string{"avahi-daemon", "avahi-browse", "dbus-daemon", "python3"} {
		needtest.Program(t, program)
	}
	return start(t, ns, nil, "python3", "testdata/avahi.py", nic, testType)
}

// peers are two independent mDNS implementations on the test network.
type peers struct{ zeroconf, avahi *process }

func newPeers(t *testing.T, l lan) peers {
	t.Helper()
	return peers{zeroconf(t, l.guest, "10.77.0.3,fd77::3", "watch", testTypeFQDN), avahi(t, l.attic)}
}

// waitFor waits until both peers report exactly want. Avahi reports one address,
// preferring IPv4, and must see each service over both protocols.
func (p peers) waitFor(t *testing.T, what string, want ...serviceView) {
	t.Helper()
	p.zeroconf.waitFor(t, what+" (zeroconf)", want...)
	short := slices.Clone(want)
	for i := range short {
		short[i].Addresses = short[i].Addresses[:1]
		short[i].Over = []string{"IPv4", "IPv6"}
	}
	p.avahi.waitFor(t, what+" (avahi)", short...)
}
