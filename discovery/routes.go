package discovery

import (
	"bufio"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"

	"hearth/internal/connect/netkit"
)

// internetAddr takes the default route, because no network uses it (RFC 5737).
var internetAddr = netip.AddrFrom4([4]byte{203, 0, 113, 1})

// mainAddress returns the index of the address that leads to the router, or -1. That is the source
// of the default route. If a VPN has that route, it is an address of the interface with a gateway.
func mainAddress(addrs []netip.Addr, ifaces []iface) int {
	if i := slices.Index(addrs, netkit.RouteSource(internetAddr)); i >= 0 {
		return i
	}
	return slices.IndexFunc(addrs, withGateway(ifaces).owns)
}

// withGateway returns the interface with the first IPv4 route through a gateway, or the zero iface.
// It reads only the routes of Linux, which lists the default routes first, by their metric.
func withGateway(ifaces []iface) iface {
	if runtime.GOOS != "linux" {
		return iface{}
	}
	table, err := os.Open("/proc/self/net/route") // systemd's ProcSubset hides /proc/net
	if err != nil {
		return iface{}
	}
	defer table.Close()

	for routes := bufio.NewScanner(table); routes.Scan(); {
		fields := strings.Fields(routes.Text()) // interface, destination, gateway and more
		if len(fields) < 3 || fields[2] == "00000000" {
			continue
		}
		if i := slices.IndexFunc(ifaces, func(ifc iface) bool { return ifc.name == fields[0] }); i >= 0 {
			return ifaces[i]
		}
	}
	return iface{}
}
