package problem

import (
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

func (l *List) addNetwork(o admin.Overview) {
	if o.Open {
		l.add(Open, "", "")
	} else if o.Shared && netkit.LANAddress(o.URLs) == "" && !l.Has(NoLANAddress) {
		l.add(NoLANAddress, "", "")
	}
}
