package discovery

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// maxAddresses limits the addresses announced per interface. More would not fit in one
// packet with the TXT record, and clients try only the first few.
const maxAddresses = 8

// virtualPrefixes identifies virtual interfaces by name, except those in [vpnPrefixes]. Matching is
// case-sensitive because Windows names a physical interface "vEthernet" when Hyper-V shares it.
var virtualPrefixes = []struct{ prefix, reason string }{
	{"docker", reasonContainer},
	{"veth", reasonContainer},
	{"hassio", reasonContainer},
	{"podman", reasonContainer},
	{"cni", reasonContainer},
	{"lxc", reasonContainer},
	{"lxdbr", reasonContainer},
	{"incusbr", reasonContainer},
	{"waydroid", reasonContainer},
	{"virbr", reasonVM},
	{"mpqemubr", reasonVM}, // Multipass
	{"vboxnet", reasonVM},
	{"VirtualBox", reasonVM}, // Windows
	{"vmnet", reasonVM},
	{"VMware", reasonVM}, // Windows
	{"vEthernet (WSL", reasonVM},
	{"vEthernet (Default Switch)", reasonVM},
	{"bridge1", reasonVM}, // macOS numbers VM bridges from 100; bridge0 is a physical link
	{"awdl", reasonApple},
	{"llw", reasonApple},
}

// dockerBridge matches the bridge of a Docker network. Other bridges, such as br-lan, can be the LAN.
var dockerBridge = lazyregexp.New(`^br-[0-9a-f]{12}$`)

const (
	reasonContainer = "it is a container network"
	reasonVM        = "it is a virtual machine network"
	reasonApple     = "it is an Apple peer-to-peer interface"
)

// An iface is a snapshot of a network interface.
type iface struct {
	index    int
	name     string
	prefixes []netip.Prefix // addresses with their subnet lengths, sorted
}

func (ifc iface) equal(other iface) bool {
	return ifc.index == other.index && ifc.name == other.name && slices.Equal(ifc.prefixes, other.prefixes)
}

// addresses returns the addresses to announce among those that listens accepts, IPv4
// first. Link-local IPv6 is used only if there is no other IPv6 address, because clients
// must guess its zone.
func (ifc iface) addresses(listens func(netip.Addr) bool) []netip.Addr {
	var v4, v6, local []netip.Addr
	for _, p := range ifc.prefixes {
		switch a := p.Addr(); {
		case !listens(a):
		case a.Is4():
			v4 = append(v4, a)
		case a.IsLinkLocalUnicast():
			local = append(local, a)
		default:
			v6 = append(v6, a)
		}
	}
	if len(v6) == 0 {
		v6 = local
	}
	all := slices.Concat(v4, v6)
	return all[:min(len(all), maxAddresses)]
}

// hasAddr reports whether any address satisfies match.
func (ifc iface) hasAddr(match func(netip.Addr) bool) bool {
	return slices.ContainsFunc(ifc.prefixes, func(p netip.Prefix) bool { return match(p.Addr()) })
}

// owns reports whether a is assigned to the interface.
func (ifc iface) owns(a netip.Addr) bool {
	return ifc.hasAddr(func(own netip.Addr) bool { return own == a })
}

// onLink reports whether a is in one of the interface's subnets.
func (ifc iface) onLink(a netip.Addr) bool {
	if zone := a.Zone(); zone != "" && zone != ifc.name {
		return false
	}
	return slices.ContainsFunc(ifc.prefixes, func(p netip.Prefix) bool { return p.Contains(a.WithZone("")) })
}

// virtualReason explains why an interface is not a LAN interface, or returns "".
func virtualReason(name string, flags net.Flags) string {
	switch {
	case flags&net.FlagLoopback != 0:
		return "it is a loopback interface"
	case flags&net.FlagPointToPoint != 0:
		return "it is a point-to-point link, such as a VPN"
	case flags&net.FlagMulticast == 0:
		return "it does not support multicast"
	case hasVPNName(name):
		return "it is a VPN"
	}
	return localReason(name)
}

// localReason explains a name that marks a virtual network other than a VPN, or returns "".
func localReason(name string) string {
	if dockerBridge().MatchString(name) {
		return reasonContainer
	}
	for _, m := range virtualPrefixes {
		if strings.HasPrefix(name, m.prefix) {
			return m.reason
		}
	}
	return ""
}

// excludeReason explains why an interface is excluded, or returns "". An explicitly
// selected interface may be of any type.
func (o Options) excludeReason(name string, flags net.Flags) string {
	switch {
	case slices.Contains(o.Except, name):
		return "it is excluded in the settings"
	case slices.Contains(o.Interfaces, name):
		return ""
	case len(o.Interfaces) > 0:
		return "it is not selected in the settings"
	default:
		return virtualReason(name, flags)
	}
}

// skipsAsVPN reports whether i is left out because it is a tunnel, and not by the settings.
func (o Options) skipsAsVPN(i net.Interface) bool {
	bySettings := len(o.Interfaces) > 0 || slices.Contains(o.Except, i.Name)
	return !bySettings && (i.Flags&net.FlagPointToPoint != 0 || hasVPNName(i.Name))
}

// listInterfaces returns the selected interfaces that are running and have an address,
// and a reason for each of the others. It fails if none is usable.
func (o Options) listInterfaces() (all []iface, unused []Unused, err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return nil, nil, fmt.Errorf("listing network interfaces: %w", err)
	}
	for _, i := range interfaces {
		ifc, reason := o.inspect(i)
		if reason != "" {
			unused = append(unused, Unused{Interface: i.Name, Reason: reason, vpn: o.skipsAsVPN(i)})
		} else {
			all = append(all, ifc)
		}
	}
	for _, name := range o.Interfaces {
		if !slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Name == name }) {
			unused = append(unused, Unused{Interface: name, Reason: "it does not exist"})
		}
	}
	switch {
	case len(all) > 0:
		return all, unused, nil
	case len(o.Interfaces) > 0:
		return nil, unused, fmt.Errorf("%w: none of the selected interfaces (%s) is up with an address", ErrNoNetwork, strings.Join(o.Interfaces, ", "))
	default:
		return nil, unused, fmt.Errorf("%w: the computer is not connected", ErrNoNetwork)
	}
}

// Addresses returns this computer's addresses on the selected interfaces: the address that
// leads to the router, then IPv4, then IPv6. It omits link-local IPv6 addresses, whose zone
// differs for each client.
func Addresses(o Options) []netip.Addr {
	var all []netip.Addr
	ifaces, _, _ := o.listInterfaces() // on error, the list is empty
	for _, ifc := range ifaces {
		for _, a := range ifc.addresses(new(zone).listens) {
			if rank(a) < rankLinkLocal && !slices.Contains(all, a) {
				all = append(all, a)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b netip.Addr) int { return cmp.Compare(rank(a), rank(b)) })
	if i := mainAddress(all, ifaces); i > 0 {
		all = slices.Concat(all[i:i+1], all[:i], all[i+1:])
	}
	return all
}

// Subnets returns the subnets of the selected interfaces, without duplicates.
func Subnets(o Options) []netip.Prefix {
	var all []netip.Prefix
	ifaces, _, _ := o.listInterfaces() // on error, the list is empty
	for _, ifc := range ifaces {
		for _, p := range ifc.prefixes {
			if p = p.Masked(); !p.IsSingleIP() && !slices.Contains(all, p) {
				all = append(all, p)
			}
		}
	}
	return all
}

// Neighbour reports whether a belongs to another host in a subnet of the selected
// interfaces.
func Neighbour(a netip.Addr, o Options) bool {
	ifaces, _, _ := o.listInterfaces()
	a = a.Unmap()
	own := slices.ContainsFunc(ifaces, func(ifc iface) bool { return ifc.owns(a.WithZone("")) })
	return !own && slices.ContainsFunc(ifaces, func(ifc iface) bool { return ifc.onLink(a) })
}

// inspect returns a snapshot of i, or the reason why it is unusable.
func (o Options) inspect(i net.Interface) (ifc iface, reason string) {
	if reason := o.excludeReason(i.Name, i.Flags); reason != "" {
		return iface{}, reason
	}
	switch {
	case i.Flags&net.FlagUp == 0:
		return iface{}, "it is disabled"
	case i.Flags&net.FlagRunning == 0: // regaining the carrier then triggers a new announcement
		return iface{}, "it is not connected"
	}
	addresses, err := i.Addrs()
	if err != nil {
		return iface{}, "it was just removed"
	}
	if ifc = newIface(i.Index, i.Name, addresses); len(ifc.prefixes) == 0 {
		return iface{}, "it has no address yet"
	}
	return ifc, ""
}

func newIface(index int, name string, addresses []net.Addr) iface {
	ifc := iface{index: index, name: name}
	for _, address := range addresses {
		ipnet, ok := address.(*net.IPNet)
		if !ok {
			continue
		}
		a, ok := netip.AddrFromSlice(ipnet.IP)
		if a = a.Unmap(); !ok || a.IsUnspecified() || a.IsMulticast() {
			continue
		}
		ones, _ := ipnet.Mask.Size()
		ifc.prefixes = append(ifc.prefixes, netip.PrefixFrom(a, ones))
	}
	slices.SortFunc(ifc.prefixes, func(p, q netip.Prefix) int {
		return cmp.Or(p.Addr().Compare(q.Addr()), cmp.Compare(p.Bits(), q.Bits()))
	})
	return ifc
}
