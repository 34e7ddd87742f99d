package discovery

import (
	"net"
	"net/netip"
	"slices"
	"strings"

	"hearth/internal/connect/netkit"
)

// vpnPrefixes identifies the interfaces of VPNs by name.
var vpnPrefixes = []string{
	"tun", "tap", "utun", "wg",
	"tailscale", "Tailscale", // the second on Windows
	"zt", "ZeroTier", // likewise
}

func hasVPNName(name string) bool {
	return slices.ContainsFunc(vpnPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// VPNAddresses returns this computer's addresses on VPN interfaces, each with the length of its
// peers' subnet. It omits public addresses, such as that of a modem's point-to-point link.
func VPNAddresses() (all []netip.Prefix) {
	interfaces, _ := net.Interfaces() // empty on error
	for _, i := range interfaces {
		if !isVPN(i.Name, i.Flags) {
			continue
		}
		ifc, _ := Options{Interfaces: []string{i.Name}}.inspect(i) // empty if unusable
		for _, p := range ifc.prefixes {
			switch a := p.Addr(); {
			case netkit.VPNRange.Contains(a) && p.IsSingleIP():
				all = append(all, netip.PrefixFrom(a, netkit.VPNRange.Bits()))
			case netkit.VPNRange.Contains(a), a.IsPrivate():
				all = append(all, p)
			}
		}
	}
	return all
}

// isVPN decides by the name if it is known, and otherwise by the flags.
func isVPN(name string, flags net.Flags) bool {
	switch {
	case hasVPNName(name):
		return true
	case localReason(name) != "", flags&net.FlagLoopback != 0:
		return false
	}
	return virtualReason(name, flags) != ""
}
