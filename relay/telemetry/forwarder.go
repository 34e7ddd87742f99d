package telemetry

// ReportForwarder records a loopback request for a host that local apps do not use. Only the
// first one is logged.
func (o *Observer) ReportForwarder(host string) {
	if o.forwarder.Swap(true) {
		return
	}
	o.logger.Warn("a program on this computer forwards connections, whose clients can pose as local apps: set require_keys", "host", truncateName(host))
	o.changed()
}

// SawForwarder reports whether [Observer.ReportForwarder] has been called.
func (o *Observer) SawForwarder() bool { return o.forwarder.Load() }
