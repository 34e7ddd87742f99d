package devices

import (
	"net"
	"net/url"

	"hearth/discovery/locate"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
)

// AnnouncedRelay is a relay on another computer that can be paired with. Anyone can announce
// any name, so only the pairing code proves which relay it is.
type AnnouncedRelay struct {
	Name    string // shortened
	LAN     string // IP:PORT for people; may be empty
	address string // HOST:PORT with the announced host name, which outlives the IP address
}

// AnnouncedRelays returns the other Hearth relays that respond to mDNS queries; see [admin.FoundRelay.Stale].
func AnnouncedRelays(found []admin.FoundRelay) []AnnouncedRelay {
	var relays []AnnouncedRelay
	for _, r := range found {
		if r.Self || r.Stale || len(r.URLs) == 0 {
			continue
		}
		u, err := url.Parse(r.URLs[0])
		if err != nil || !locate.IsRelayHost(r.Host, r.ID) {
			continue
		}

		relays = append(relays, AnnouncedRelay{
			Name:    format.ShortenMiddle(r.Name, format.MaxTitleLen),
			LAN:     netkit.LANAddress(r.URLs),
			address: net.JoinHostPort(r.Host, u.Port()),
		})
	}
	return relays
}

// Label tells relays of the same name apart by their addresses.
func (r AnnouncedRelay) Label() string {
	if r.LAN == "" {
		return r.Name
	}
	return r.Name + " · " + r.LAN
}
