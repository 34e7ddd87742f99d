package mdns

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/discovery"
	"hearth/internal/connect/certs"
	"hearth/relay/admin"
)

// ToRelays removes control characters, prefers routable addresses, marks the local relay
// and disambiguates equal names. A missing key record means unknown.
func TestToRelays(t *testing.T) {
	found := []discovery.Found{
		{
			Instance: "Hearth (2)", Host: "hearth-01.local", Port: 2451,
			Addresses: []netip.Addr{
				netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1"), netip.MustParseAddr("fe80::1%eth0"),
			},
			TXT: map[string]string{"id": "0123", "name": "Küche\x1b[31m\n", "key": "0"},
		},
		{Instance: "other", Host: "other.local", Port: 80, TXT: map[string]string{"key": "1"}},
		{
			Instance: "silent", Host: "silent.local", Port: 80, Stale: true,
			Addresses: []netip.Addr{netip.MustParseAddr("fe80::1%eth0")},
		},
		{Instance: "Home", Host: "a.local", TXT: map[string]string{"name": "Home"}},
		{Instance: "Home (2)", Host: "b.local", TXT: map[string]string{"name": "Home"}},
		{Instance: "Attic (2)", Host: "c.local", TXT: map[string]string{"name": "Attic", "key": "yes"}},
		{Instance: "c [47]", Host: "d.local", TXT: map[string]string{"name": "Cellar"}},
		{Instance: "d [48]", Host: "e.local", TXT: map[string]string{"name": "Cellar"}},
	}
	want := []admin.FoundRelay{
		{
			Name: "Küche[31m", ID: "0123", Host: "hearth-01.local", Key: admin.KeyNotNeeded, Self: true,
			URLs: []string{"http://192.0.2.1:2451", "http://[2001:db8::1]:2451"},
		},
		{Name: "other", Host: "other.local", URLs: []string{}, Key: admin.KeyNeeded},
		{Name: "silent", Host: "silent.local", URLs: []string{"http://[fe80::1%25eth0]:80"}, Stale: true},
		{Name: "Home", Host: "a.local", URLs: []string{}},
		{Name: "Home (2)", Host: "b.local", URLs: []string{}},
		{Name: "Attic (2)", Host: "c.local", URLs: []string{}},
		{Name: "c [47]", Host: "d.local", URLs: []string{}},
		{Name: "d [48]", Host: "e.local", URLs: []string{}},
	}
	if diff := cmp.Diff(want, ToRelays(found, "0123")); diff != "" {
		t.Error(diff)
	}
	for _, r := range ToRelays(found, "") {
		if r.Self {
			t.Errorf("%s has Self set without a local ID", r.Name)
		}
	}
}

func TestSharedRelayURLs(t *testing.T) {
	const id = "0123456789abcdef"
	for _, test := range []struct {
		host, key string
		want      []string
	}{
		{certs.HostName(id), "1", []string{"https://hearth-01234567.local:2451", "https://192.0.2.1:2451"}},
		{certs.HostName(id), "0", []string{"http://192.0.2.1:2451"}},
		{"other.local", "1", []string{"http://192.0.2.1:2451"}},
	} {
		got := urlsOf(discovery.Found{
			Host: test.host, Port: 2451, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
			TXT: map[string]string{"id": id, "key": test.key},
		})
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s with key=%s: %s", test.host, test.key, diff)
		}
	}
}

func TestToRelaysSplitsCopies(t *testing.T) {
	both := []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")}
	found := func(instance, copies string) discovery.Found {
		return discovery.Found{Instance: instance, Port: 1, Addresses: both, TXT: map[string]string{"id": "0123", "copy": copies}}
	}
	for _, test := range []struct {
		name  string
		found []discovery.Found
		want  [][]string
	}{
		{"same name", []discovery.Found{found("Home", "192.0.2.2:2")}, [][]string{{"http://192.0.2.1:1"}, {"http://192.0.2.2:2"}}},
		{"renamed", []discovery.Found{found("Home", "192.0.2.2:1"), found("New", "192.0.2.1:1")}, [][]string{{"http://192.0.2.1:1"}, {"http://192.0.2.2:1"}}},
		{"stopped", []discovery.Found{found("Home", "")}, [][]string{{"http://192.0.2.1:1", "http://192.0.2.2:1"}}},
		{"invalid", []discovery.Found{found("Home", "x,,[fe80::1%\x1b]:1")}, [][]string{{"http://192.0.2.1:1", "http://192.0.2.2:1"}}},
	} {
		var got [][]string
		for _, r := range ToRelays(test.found, "") {
			got = append(got, r.URLs)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s: %s", test.name, diff)
		}
	}
}
