package locate

import "hearth/discovery"

// IsRelayHost reports whether host is the name that Hearth announces for a relay ID. Other
// implementations announce other names, and cannot pair.
func IsRelayHost(host, id string) bool { return host != "" && host == discovery.HostName(id) }
