package config

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
)

func TestCheckInterfacesAndAddresses(t *testing.T) {
	for text, ok := range map[string]bool{
		"eth0": true, "!eth0": true, "Ethernet 2": true, "vEthernet (Küche)": true,
		"": false, "!": false, "a\nb": false, "\xff": false, strings.Repeat("x", maxInterfaceName+1): false,
	} {
		if err := checkInterfaces([]string{text}); (err == nil) != ok {
			t.Errorf("interface %q: %v", text, err)
		}
	}
	for text, ok := range map[string]bool{
		"192.0.2.1": true, "2001:db8::1": true,
		"": false, "nas.local": false, "192.0.2.1:80": false, "0.0.0.0": false, "::": false, "224.0.0.251": false, "fe80::1%eth0": false,
	} {
		if err := checkAdvertised([]string{text}); (err == nil) != ok {
			t.Errorf("address %q: %v", text, err)
		}
	}
	if checkInterfaces(make([]string, maxInterfaces+1)) == nil || checkAdvertised(make([]string, maxAdvertised+1)) == nil {
		t.Error("oversized list accepted")
	}
}

func TestExtraAddresses(t *testing.T) {
	got, err := ExtraAddresses("relay.example, 192.0.2.1:443 2001:db8::1,,https://relay.example/", 4000)
	if want := []string{"relay.example:4000", "192.0.2.1:443", "[2001:db8::1]:4000"}; err != nil || !cmp.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	for text, want := range map[string]string{
		"localhost": "other computers", "127.0.0.1:80": "other computers", "0.0.0.0": "other computers",
		"relay.example:0": "invalid relay address", "relay.example/path": "invalid relay address", "a b c d e f g h i": "the limit is 8",
	} {
		if _, err := (Settings{}).With(admin.Change{ExtraAddresses: &text}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

// Interface and address lists follow the settings precedence and can be changed unless
// they are overridden.
func TestAnnounceSettings(t *testing.T) {
	s := Settings{Saved: File{Interfaces: &[]string{"eth0"}}}
	if v := s.Values().Interfaces; v.Origin != admin.OriginFile || !cmp.Equal(v.Value, []string{"eth0"}) {
		t.Errorf("from the file: %+v", v)
	}
	after, err := s.With(admin.Change{Interfaces: &[]string{" !eth1 ", "eth2", "eth2"}, Advertise: &[]string{"192.0.2.1 "}})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"!eth1", "eth2"}, after.Values().Interfaces.Value) + cmp.Diff([]string{"192.0.2.1"}, after.Values().Advertise.Value); diff != "" {
		t.Error(diff)
	}
	if s.Values().Advertise.Value != nil || s.Values().Interfaces.Value[0] != "eth0" {
		t.Error("With modified its receiver")
	}
	for name, change := range map[string]admin.Change{
		"interface": {Interfaces: &[]string{""}},
		"address":   {Advertise: &[]string{"elsewhere"}},
	} {
		if _, err := s.With(change); err == nil {
			t.Errorf("invalid %s accepted", name)
		}
	}
	s.interfaces = listOverride([]string{"wlan0"}, admin.OriginEnvironment)
	if v := s.Values().Interfaces; v.Origin != admin.OriginEnvironment || !cmp.Equal(v.Value, []string{"wlan0"}) {
		t.Errorf("from the environment: %+v", v)
	}
	if _, err := s.With(admin.Change{Interfaces: &[]string{"eth0"}}); err == nil || !strings.Contains(err.Error(), "the environment") {
		t.Errorf("changing an override: got %v, want an error naming the environment", err)
	}
}
