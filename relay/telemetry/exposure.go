package telemetry

import "net/netip"

// ReportPublicClient records a keyless client on the internet. Only the first one is
// logged, so that scanners cannot flood the log.
func (o *Observer) ReportPublicClient(addr netip.Addr) {
	warning := "A client at the public address " + addr.String() + " connected without a key. " +
		"Block internet access in the router, firewall or proxy, then restart Hearth."
	if o.exposure.CompareAndSwap(nil, &warning) {
		o.logger.Warn("a client connected from a public address without a key: block internet access to the relay", "client", addr)
		o.changed()
	}
}

// Exposure returns the warning about the first public client, or "".
func (o *Observer) Exposure() string {
	if warning := o.exposure.Load(); warning != nil {
		return *warning
	}
	return ""
}

// ClearExposure withdraws the warning until the next public client.
func (o *Observer) ClearExposure() { o.exposure.Store(nil) }
