package config

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"hearth/discovery"
	"hearth/discovery/locate"
)

const (
	// maxInterfaces limits the interface list. A home computer has only a few.
	maxInterfaces = 32

	// maxInterfaceName is the longest interface name, in bytes, on any supported system
	// (Windows).
	maxInterfaceName = 256

	// maxAdvertised is the number of addresses that fit in one announcement.
	maxAdvertised = 8

	// excludePrefix marks an interface name as excluded.
	excludePrefix = "!"
)

// DiscoveryOptions converts the interfaces setting to include and exclude lists.
func DiscoveryOptions(interfaces []string) (o discovery.Options) {
	for _, name := range interfaces {
		if except, ok := strings.CutPrefix(name, excludePrefix); ok {
			o.Except = append(o.Except, except)
		} else {
			o.Interfaces = append(o.Interfaces, name)
		}
	}
	return o
}

// cleanList trims each element and removes duplicates.
func cleanList(texts []string) []string {
	list := make([]string, 0, len(texts))
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}

func checkInterfaces(names []string) error {
	if len(names) > maxInterfaces {
		return fmt.Errorf("too many interfaces: the limit is %d", maxInterfaces)
	}
	for _, name := range names {
		name = strings.TrimPrefix(name, excludePrefix)
		switch {
		case name == "":
			return errors.New("the interface name is empty")
		case len(name) > maxInterfaceName, !utf8.ValidString(name), strings.ContainsFunc(name, unicode.IsControl):
			return fmt.Errorf("invalid interface name %.20q", name)
		}
	}
	return nil
}

func checkAdvertised(texts []string) error {
	if len(texts) > maxAdvertised {
		return fmt.Errorf("at most %d addresses can be announced", maxAdvertised)
	}
	for _, text := range texts {
		addr, err := netip.ParseAddr(text)
		switch {
		case err != nil:
			return fmt.Errorf("invalid address %.60q: use an IP address such as 192.168.1.5", text)
		case addr.IsUnspecified(), addr.IsMulticast(), addr.Zone() != "":
			return fmt.Errorf("%s is not an address that other computers can reach", text)
		}
	}
	return nil
}

// ExtraAddresses returns the addresses in the setting of that name as HOST:PORT. A host alone gets port.
func ExtraAddresses(text string, port uint16) ([]string, error) {
	return locate.ParseAddresses(strings.Fields(strings.ReplaceAll(text, ",", " ")), strconv.Itoa(int(port)))
}

func checkExtraAddresses(text string) error {
	list, err := ExtraAddresses(text, DefaultPort)
	for _, addr := range list {
		p, _ := netip.ParseAddrPort(addr) // zero for a name
		if locate.IsLoopback(addr) || p.Addr().IsUnspecified() || p.Addr().IsMulticast() {
			return fmt.Errorf("%s is not an address that other computers can reach", addr)
		}
	}
	return err
}
