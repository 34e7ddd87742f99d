package client

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"time"

	"hearth/discovery"
	"hearth/discovery/locate"
	"hearth/internal/connect/pairing"
)

// discoverTime covers a responder that delays its answer by a second.
const discoverTime = 2 * time.Second

// Relay describes how to reach a relay. The zero value is the relay or link on this
// computer's default port. For a relay with a certificate that the system trusts, set only URL
// and AccessKey.
type Relay struct {
	URL string `json:"url,omitempty"`

	// AccessKey is a secret. It requires HTTPS, except on loopback.
	AccessKey string `json:"access_key,omitempty"`

	// ID, if set, replaces certificate verification: the relay must prove this identity.
	// If it is not at URL, the client searches the local network for it.
	ID string `json:"id,omitempty"`

	// The remaining fields are for display.
	Name   string `json:"name,omitempty"`   // the relay's name
	Device string `json:"device,omitempty"` // the access key's name
	Space  string `json:"space,omitempty"`  // the access key's space
	Access string `json:"access,omitempty"` // "read" or "write"
}

// Discover lists the relays that answer on the local network within two seconds, sorted by
// name. Anyone can forge an announcement, so use [Pair] to establish trust.
func Discover(ctx context.Context) ([]Relay, error) {
	found, err := discovery.Find(ctx, locate.ServiceType, discoverTime, discovery.Options{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, fmt.Errorf("cannot search for relays: %w", err)
	}
	return announcedRelays(found), nil
}

func announcedRelays(found []discovery.Found) []Relay {
	var relays []Relay
	for _, f := range found {
		if len(f.Addresses) == 0 {
			continue
		}
		addr := netip.AddrPortFrom(f.Addresses[0], uint16(f.Port)).String()
		r := Relay{Name: f.Instance, URL: addressURL("http", addr)}
		// Other implementations have no identity certificate.
		if id := f.TXT["id"]; relayID().MatchString(id) && f.Host == discovery.HostName(id) {
			r.URL, r.ID = addressURL("https", addr), id
		}
		relays = append(relays, r)
	}
	return relays
}

// Pair exchanges a one-time code from "hearth pair" for an access key named after this
// computer. The code is the eight digits or the long code, and authenticates the relay. The
// address is a host, HOST:PORT or URL; if it is empty, Pair searches the local network. The
// caller must store the result as a secret.
//
// Each call with digits lets a false relay test one guess, so do not retry them automatically.
func Pair(ctx context.Context, code, address string) (Relay, error) {
	target, err := locate.Resolve(ctx, code, address, locate.OwnRelay{})
	if err != nil {
		return Relay{}, err
	}
	g, addr, err := target.Pair(ctx, pairing.Request{})
	if err != nil {
		return Relay{}, err
	}
	return Relay{
		URL: addressURL("https", addr), AccessKey: g.Key, ID: g.RelayID,
		Name: g.RelayName, Device: g.Name, Space: g.Space, Access: g.Access,
	}, nil
}

// addressURL returns the URL of HOST:PORT, with an IPv6 zone escaped.
func addressURL(scheme, addr string) string { return (&url.URL{Scheme: scheme, Host: addr}).String() }
