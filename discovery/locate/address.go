package locate

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/internal/connect/netkit"
)

// DefaultPort is the TCP port of a relay unless its owner chooses another.
const DefaultPort = netkit.RelayPort

// maxAddressBytes fits a URL with the longest DNS name.
const maxAddressBytes = 300

// ParseAddress returns a relay address as HOST:PORT. It also accepts a host alone, and a
// URL as the relay prints it. Blank text yields "".
func ParseAddress(text string) (string, error) { return parseAddress(text, "") }

// MaxAddresses limits a list of addresses that a user enters. A link tries them all at once.
const MaxAddresses = 8

// ParseAddresses is like [ParseAddress] for a list, from which it omits blanks and duplicates.
// A host alone gets port, unless that is empty.
func ParseAddresses(texts []string, port string) (list []string, err error) {
	for _, text := range texts {
		addr, err := parseAddress(text, port)
		if err != nil {
			return nil, err
		}
		if addr != "" && !slices.Contains(list, addr) {
			list = append(list, addr)
		}
		if len(list) > MaxAddresses {
			return nil, fmt.Errorf("too many addresses: the limit is %d", MaxAddresses)
		}
	}
	return list, nil
}

func parseAddress(text, port string) (string, error) {
	port = cmp.Or(port, strconv.Itoa(DefaultPort))
	text = strings.TrimSpace(text)
	if text == "" {
		return "", nil
	}
	invalid := fmt.Errorf("invalid relay address %.80q: use HOST:PORT, such as 192.168.1.20:%d", text, DefaultPort)
	if len(text) > maxAddressBytes {
		return "", invalid
	}
	if addr, err := netip.ParseAddr(text); err == nil {
		return net.JoinHostPort(addr.String(), port), nil
	}
	if !strings.Contains(text, "://") {
		text = "https://" + strings.Replace(text, "%", "%25", 1) // escapes an IPv6 zone
	}
	u, err := url.Parse(strings.TrimSuffix(text, "/"))
	if err != nil || !isHost(u.Hostname()) || u.User != nil || u.Path+u.RawQuery+u.Fragment != "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", invalid
	}
	port = cmp.Or(u.Port(), port)
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return "", invalid
	}
	return net.JoinHostPort(u.Hostname(), port), nil
}

// hostName matches a DNS name. Its last label is not a number, which a mistyped IP address has.
var hostName = lazyregexp.New(`^([\pL\pN_-]+\.)*[\pL\pN_-]*[\pL_][\pL\pN_-]*\.?$`)

func isHost(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil || hostName().MatchString(host)
}

// IsLoopback reports whether addr (HOST:PORT) is on this computer.
func IsLoopback(addr string) bool {
	host, _, _ := net.SplitHostPort(addr) // empty on error
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
