package mdns

import (
	"net/netip"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/discovery/locate"
)

// Announcement describes what to announce and on which interfaces.
type Announcement struct {
	Name        string
	instance    string // instance name chosen after an earlier conflict, if any
	Listen      config.ListenAddr
	Interfaces  []string
	Advertise   []string
	KeyRequired bool
	copies      copies
}

// service returns the DNS-SD service for the relay with the given ID.
func (a Announcement) service(id string) discovery.Service {
	key := txtKeyOptional
	if a.KeyRequired {
		key = txtKeyRequired
	}
	s := discovery.Service{
		Type: ServiceType, Name: a.Name, Instance: a.instance, ID: id, Port: int(a.Listen.Port), At: a.Listen.Addr,
		TXT: []string{"v=1", txtID + "=" + id, txtName + "=" + a.Name, txtKey + "=" + key},
	}
	if a.copies.recent {
		s.TXT = append(s.TXT, locate.CopyKey+"="+a.copies.list(","))
	}
	for _, text := range a.Advertise {
		if addr, err := netip.ParseAddr(text); err == nil { // validated with the settings
			s.Addresses = append(s.Addresses, addr)
		}
	}
	return s
}
