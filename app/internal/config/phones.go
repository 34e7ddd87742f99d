package config

import (
	"errors"
	"net/netip"

	"hearth/discovery"
	"hearth/internal/connect/netkit"
)

// Phones holds the settings of the server for phones.
type Phones struct {
	Listen          ListenAddr
	TLSCert, TLSKey string // both empty for a self-signed certificate
	Hosts           []string
	Discovery       discovery.Options
}

// ReadPhones reads the settings for phones. Flags and the environment apply only to the relay.
func ReadPhones(folder string) (Phones, error) {
	f, err := ReadFile(folder)
	if err != nil {
		return Phones{}, err
	}

	p := Phones{
		Listen:    f.PhoneAddr(),
		TLSCert:   resolve(Override[string]{}, f.PhoneTLSCert, "").Value,
		TLSKey:    resolve(Override[string]{}, f.PhoneTLSKey, "").Value,
		Hosts:     f.Hosts,
		Discovery: DiscoveryOptions(resolve(Override[[]string]{}, f.Interfaces, nil).Value),
	}
	if (p.TLSCert == "") != (p.TLSKey == "") {
		return Phones{}, errors.New("phone_tls_cert and phone_tls_key must be given together in " + FileName)
	}
	return p, nil
}

// PhoneAddr returns the address at which phones are served.
func (f File) PhoneAddr() ListenAddr {
	if f.PhoneListen != nil {
		return *f.PhoneListen
	}

	// A home's IPv6 addresses are public and change, so they identify no network.
	return ListenAddr{Addr: netip.IPv4Unspecified(), Port: netkit.PhonePort}
}
