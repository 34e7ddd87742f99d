package guard

import (
	"net/netip"
	"strings"

	"hearth/internal/connect/netkit"
)

// isPrivateHost reports whether a canonical host cannot be used for DNS rebinding, which
// needs a name in the public DNS.
func (g *Guard) isPrivateHost(name string) bool {
	if addr, err := netip.ParseAddr(name); err == nil {
		return isPrivate(addr)
	}
	label, domain, _ := strings.Cut(name, ".")
	return (domain == "lan" || domain == "internal" || domain == "home.arpa") && g.local.hasName(label)
}

func isPrivate(addr netip.Addr) bool {
	return addr.IsPrivate() || addr.IsLinkLocalUnicast() || netkit.VPNRange.Contains(addr)
}

// IsPublic reports whether a client at addr is on the internet. Home devices have global
// IPv6 addresses too, so this computer's IPv6 subnets do not count as public.
func (g *Guard) IsPublic(addr netip.Addr) bool {
	return addr.IsGlobalUnicast() && !isPrivate(addr) && !g.local.sharesIPv6Subnet(addr)
}
