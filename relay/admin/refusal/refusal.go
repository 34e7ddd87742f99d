// Package refusal words the details of a refusal, so that the window and "hearth refusals" say the same.
// The texts are untrusted. A remedy for a lost history says first that the device may have the only copy.
package refusal

import (
	"net/netip"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// Details returns a line with the device, the request and the repeats of r.
func Details(r admin.Refusal, keys []admin.Key, relay string, now time.Time) string {
	parts := []string{Device(r, keys, relay)}
	if r.Path == "" || r.Stream != "" && r.Action != admin.ActionOther {
		parts = append(parts, doing(r))
	}
	if r.Path != "" {
		parts = append(parts, r.Method+" "+r.Path)
	}
	if r.Space != "" && r.Space != "default" {
		parts = append(parts, "space "+r.Space)
	}
	if r.Times > 1 {
		parts = append(parts, humanize.Comma(int64(r.Times))+" times since "+formatStart(r.First.Local(), now.Local()))
	}
	return strings.Join(parts, " · ")
}

// Device returns the name and the address of the client. A client without a key may be any app
// at its address, so Device then names the device that was last seen there. A client on loopback
// gets the name of the relay, which may be empty.
func Device(r admin.Refusal, keys []admin.Key, relay string) string {
	if r.Stuck() { // no single request caused it
		return Name(r.Key, keys)
	}
	if r.Key != "" {
		return Name(r.Key, keys) + " (" + r.Client + ")"
	}

	addr, err := netip.ParseAddr(r.Client)
	if addr.IsLoopback() && relay != "" {
		return relay + " (" + r.Client + ")"
	}

	var last admin.Key
	for _, k := range keys {
		if k.Address == r.Client && k.LastSeen.After(last.LastSeen) {
			last = k
		}
	}

	if last.ID == "" || err != nil || addr.IsLoopback() {
		return r.Client
	}
	return r.Client + " (last used by " + last.Name + ")"
}

// Name returns the name of the key with an ID, or "" for an empty ID.
func Name(id string, keys []admin.Key) string {
	if id == "" {
		return ""
	}
	for _, k := range keys {
		if k.ID == id {
			return k.Name
		}
	}
	return "key " + id
}

// doing is like [Doing], and knows the failures that precede a request.
func doing(r admin.Refusal) string {
	switch r.Code {
	case cause.TLSFailed:
		return "TLS handshake"
	case cause.PairingUnfinished:
		return "pairing"
	}
	return Doing(r)
}

// formatStart formats t to the minute, with its date unless that is the date of now.
func formatStart(t, now time.Time) string {
	if t.Format(time.DateOnly) == now.Format(time.DateOnly) {
		return t.Format("15:04")
	}
	return t.Format("2006-01-02 15:04")
}
