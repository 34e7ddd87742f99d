package mdns

import (
	"net/netip"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/discovery/locate"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// ServiceType is the DNS-SD service name of a relay.
const ServiceType = locate.ServiceType

// TXT record keys and values.
const (
	txtID          = "id"
	txtName        = "name"
	txtKey         = "key" // whether clients need a key
	txtKeyOptional = "0"
	txtKeyRequired = "1"
)

// ToRelays converts discovered services to relays. self is the local relay's ID, or
// empty.
func ToRelays(found []discovery.Found, self string) []admin.FoundRelay {
	found = splitCopies(found)
	names := make(map[string]int)
	relays := make([]admin.FoundRelay, 0, len(found))
	for _, f := range found {
		r := admin.FoundRelay{
			Name:   nameOf(f),
			ID:     escape.StripControls(f.TXT[txtID]),
			Host:   f.Host,
			URLs:   urlsOf(f),
			Key:    keyOf(f),
			SeenAt: f.SeenAt,
			Stale:  f.Stale,
		}
		r.Self = self != "" && r.ID == self
		relays = append(relays, r)
		names[r.Name]++
	}
	for i, r := range relays {
		if names[r.Name] > 1 {
			relays[i].Name = escape.StripControls(found[i].Instance) // unique on its network
		}
	}
	return relays
}

// splitCopies lists a relay and its copy separately. They share a host name, so a browser
// merges their addresses, but each one's TXT record tells which belong to the other.
func splitCopies(found []discovery.Found) []discovery.Found {
	ids := make(map[string]int)
	for _, f := range found {
		ids[f.TXT[txtID]]++
	}

	var split []discovery.Found
	for _, f := range found {
		other := f
		other.Addresses = nil
		for text := range strings.SplitSeq(f.TXT[locate.CopyKey], ",") {
			if addr, err := netip.ParseAddrPort(text); err == nil && addr.Addr().Zone() == "" {
				other.Addresses = append(other.Addresses, addr.Addr())
				other.Port = int(addr.Port())
			}
		}

		f.Addresses = slices.DeleteFunc(slices.Clone(f.Addresses), func(a netip.Addr) bool { return slices.Contains(other.Addresses, a) })
		split = append(split, f)
		if len(other.Addresses) > 0 && ids[f.TXT[txtID]] == 1 { // a renamed copy is listed already
			split = append(split, other)
		}
	}
	return split
}

// nameOf returns a relay's name, including the number added after a name conflict.
func nameOf(f discovery.Found) string {
	name, instance := escape.StripControls(f.TXT[txtName]), escape.StripControls(f.Instance)
	if strings.HasPrefix(instance, name) { // also true if the TXT record has no name
		return instance
	}
	return name
}

// keyOf returns the key requirement from a relay's TXT record.
func keyOf(f discovery.Found) admin.KeyNeed {
	switch f.TXT[txtKey] {
	case txtKeyOptional:
		return admin.KeyNotNeeded
	case txtKeyRequired:
		return admin.KeyNeeded
	default:
		return admin.KeyNotTold
	}
}

// urlsOf returns a service's routable URLs, falling back to link-local ones. A shared
// Hearth relay requires HTTPS, and the name in its certificate comes first.
func urlsOf(f discovery.Found) []string {
	urls := []string{} // encodes as [], not null
	addrs := f.Addresses
	if slices.ContainsFunc(addrs, IsRoutable) {
		addrs = slices.DeleteFunc(slices.Clone(addrs), func(a netip.Addr) bool { return !IsRoutable(a) })
	}
	// Other implementations may require keys without TLS.
	shared := keyOf(f) == admin.KeyNeeded && f.Host != "" && f.Host == discovery.HostName(f.TXT[txtID])
	if shared {
		urls = append(urls, config.NamedURL(f.Host, uint16(f.Port)))
	}
	for _, a := range addrs {
		url := config.ListenAddr{Addr: a, Port: uint16(f.Port)}.URL()
		if shared {
			url = config.SecureURL(url)
		}
		urls = append(urls, url)
	}
	return urls
}

// IsRoutable reports whether a works without a zone. IPv6 link-local addresses need one,
// and it differs between computers.
func IsRoutable(a netip.Addr) bool { return a.Is4() || !a.IsLinkLocalUnicast() }
