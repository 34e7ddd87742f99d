package relay

import "hearth/relay/adminservice"

// AdminService returns the service behind [Relay.Console].
func (r *Relay) AdminService() *adminservice.Service { return r.console }
