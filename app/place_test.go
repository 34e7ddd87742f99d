package main

import (
	"slices"
	"testing"

	"hearth/discovery"
)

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
			var p listenAddr
			err := p.UnmarshalText([]byte(test.text))
			if (err == nil) != (test.want != "") {
				t.Fatalf("unexpected result: error %v", err)
			}
			if err != nil {
				return
			}
			if p.String() != test.want || p.isLoopback() != test.loopback || p.isWildcard() != test.wildcard {
				t.Errorf("got %v, loopback %t, wildcard %t", p, p.isLoopback(), p.isWildcard())
			}
		})
	}
}

// Listening on a network address also listens on loopback, for the command line.
func TestListenAddsLoopback(t *testing.T) {
	addrs := discovery.Addresses(discovery.Options{})
	if len(addrs) == 0 {
		t.Skip("needs a network interface")
	}
	listeners, err := listen(t.Context(), listenAddr{addr: addrs[0]})
	if err != nil {
		t.Fatal(err)
	}
	defer closeAll(listeners)
	bound := listenerAddrs(listeners)
	want := []listenAddr{{addrs[0], bound[0].port}, {loopback, bound[0].port}}
	if !slices.Equal(bound, want) {
		t.Errorf("listening on %v, want %v", bound, want)
	}
	if got, want := clientURLs(bound, nil, discovery.Options{}), []string{urlOf(want[0]), urlOf(want[1])}; !slices.Equal(got, want) {
		t.Errorf("URLs = %v, want %v", got, want)
	}
}
