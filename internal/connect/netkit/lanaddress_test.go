package netkit

import "testing"

func TestLANAddress(t *testing.T) {
	const named, local = "https://hearth-1a2b3c.local:2451", "http://127.0.0.1:2451"
	for _, test := range []struct {
		name string
		urls []string
		want string
	}{
		{"not listening", nil, ""},
		{"this computer only", []string{"http://[::1]:2451", local}, ""},
		{"shared without a network", []string{named, local}, ""},
		{"shared", []string{named, "https://192.168.1.5:2451", "https://100.64.0.7:2451", local}, "192.168.1.5:2451"},
		{"open", []string{"http://10.0.0.2:80", local}, "10.0.0.2:80"},
		{"IPv6 only", []string{named, "https://[2001:db8::5]:2451", local}, "[2001:db8::5]:2451"},
		{"with a zone", []string{"http://[fe80::5%25eth0]:2451"}, "[fe80::5%eth0]:2451"},
		{"malformed", []string{"http://[", "", "http://10.0.0.2:2451"}, "10.0.0.2:2451"},
	} {
		if got := LANAddress(test.urls); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
