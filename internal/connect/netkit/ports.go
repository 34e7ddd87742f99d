package netkit

// Hearth's ports. The table in docs/reference/network.md lists them for users.
const (
	// RelayPort is the default TCP port of a relay, and of a link to it.
	RelayPort = 2451

	// PhonePort is the default TCP port on which a computer serves its folders to phones.
	PhonePort = 2452

	// MDNSPort is the UDP port of mDNS (RFC 6762, section 3).
	MDNSPort = 5353
)
