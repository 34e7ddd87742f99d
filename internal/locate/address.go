package locate

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
)

// DefaultPort is the TCP port of a relay unless its owner chooses another.
const DefaultPort = 2451

// maxAddressBytes fits a URL with the longest DNS name.
const maxAddressBytes = 300

// ParseAddress returns a relay address as HOST:PORT. It also accepts a host alone, and a
// URL as the relay prints it. Blank text yields "".
func ParseAddress(text string) (string, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return "", nil
	}
	invalid := fmt.Errorf("invalid relay address %.80q: use HOST:PORT, such as 192.168.1.20:%d", text, DefaultPort)
	if len(text) > maxAddressBytes {
		return "", invalid
	}
	if addr, err := netip.ParseAddr(text); err == nil {
		return netip.AddrPortFrom(addr, DefaultPort).String(), nil
	}
	if !strings.Contains(text, "://") {
		text = "https://" + strings.Replace(text, "%", "%25", 1) // escapes an IPv6 zone
	}
	u, err := url.Parse(strings.TrimSuffix(text, "/"))
	if err != nil || u.Hostname() == "" || u.User != nil || u.Path+u.RawQuery+u.Fragment != "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", invalid
	}
	port := cmp.Or(u.Port(), strconv.Itoa(DefaultPort))
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return "", invalid
	}
	return net.JoinHostPort(u.Hostname(), port), nil
}

// IsLoopback reports whether addr (HOST:PORT) is on this computer.
func IsLoopback(addr string) bool {
	host, _, _ := net.SplitHostPort(addr) // empty on error
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
