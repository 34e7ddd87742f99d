package relay

import "hearth/relay/adminservice"

// AdminService returns the service behind [Relay.Owner].
func (r *Relay) AdminService() *adminservice.Service { return r.service }
