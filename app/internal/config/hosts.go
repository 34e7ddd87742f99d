package config

import (
	"fmt"
	"net/netip"
	"strings"

	"hearth/relay/guard"
)

// Hosts returns the extra names that the relay accepts in the Host header.
func (s Settings) Hosts() []string { return resolve(s.hosts, &s.Saved.Hosts, nil).Value }

func checkHosts(hosts []string) error {
	for _, host := range hosts {
		if _, err := guard.New(guard.Rules{Hosts: []string{host}}); err != nil {
			return fmt.Errorf("invalid host %.100q: use a name or address without scheme and port, such as nas.lan", host)
		}
	}
	return nil
}

func checkOrigins(origins []string) error {
	_, err := guard.New(guard.Rules{Origins: origins})
	return err
}

// parseProxies parses addresses and networks. It skips empty entries.
func parseProxies(texts []string) ([]netip.Prefix, error) {
	var proxies []netip.Prefix
	for _, text := range cleanList(texts) {
		if addr, err := netip.ParseAddr(text); err == nil {
			addr = addr.Unmap()
			proxies = append(proxies, netip.PrefixFrom(addr, addr.BitLen()))
		} else if network, err := netip.ParsePrefix(text); err == nil {
			proxies = append(proxies, network)
		} else if text != "" {
			return nil, fmt.Errorf("invalid proxy %.100q: use an IP address such as 127.0.0.1, or a network such as 172.17.0.0/16", text)
		}
	}
	return proxies, nil
}

// unmatchable returns a warning for each entry that is accepted but matches no request.
func unmatchable(entries []string) (warnings []string) {
	for _, entry := range entries {
		if entry == "" || entry[0] == '.' || strings.ContainsAny(entry, "*,;") {
			warnings = append(warnings, fmt.Sprintf("%.100q matches nothing: give one full name or address per entry, without wildcards", entry))
		}
	}
	return warnings
}
