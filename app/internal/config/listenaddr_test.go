package config

import "testing"

func TestParseListenAddr(t *testing.T) {
	tests := []struct {
		text     string
		want     string // canonical form; empty if invalid
		loopback bool
		wildcard bool
	}{
		{text: "127.0.0.1:2451", want: "127.0.0.1:2451", loopback: true},
		{text: "127.9.9.9:0", want: "127.9.9.9:0", loopback: true},
		{text: "localhost:80", want: "127.0.0.1:80", loopback: true},
		{text: "[::1]:80", want: "[::1]:80", loopback: true},
		{text: "[::ffff:127.0.0.1]:80", want: "127.0.0.1:80", loopback: true},
		{text: ":2451", want: ":2451", wildcard: true},
		{text: "0.0.0.0:2451", want: "0.0.0.0:2451", wildcard: true},
		{text: "[::]:65535", want: "[::]:65535", wildcard: true},
		{text: "192.0.2.1:2451", want: "192.0.2.1:2451"},
		{text: "[fe80::1%eth0]:2451", want: "[fe80::1%eth0]:2451"},
		{text: ""},
		{text: "2451"},
		{text: "127.0.0.1"},
		{text: "127.0.0.1:"},
		{text: "127.0.0.1:65536"},
		{text: "127.0.0.1:-1"},
		{text: "127.0.0.1:http"},
		{text: "127.0.0.1:+1"},
		{text: "::1:80"},
		{text: "example.invalid:80"},
		{text: "http://127.0.0.1:80"},
		{text: "127.1:80"},
	}
	for _, test := range tests {
		t.Run(test.text, func(t *testing.T) {
			var p ListenAddr
			err := p.UnmarshalText([]byte(test.text))
			if (err == nil) != (test.want != "") {
				t.Fatalf("unexpected result: error %v", err)
			}
			if err != nil {
				return
			}
			if p.String() != test.want || p.IsLoopback() != test.loopback || p.IsWildcard() != test.wildcard {
				t.Errorf("got %v, loopback %t, wildcard %t", p, p.IsLoopback(), p.IsWildcard())
			}
		})
	}
}
