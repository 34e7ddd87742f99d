package problem

import (
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

func (l *List) addNetwork(o admin.Overview) {
	for _, n := range o.Notices {
		if KindOf(n.Code).Severity == Notice { // a code of a later version would count as a warning
			l.add(n.Code, n.Title, n.Advice)
		}
	}

	if o.Open {
		l.add(Open, "", "")
	} else if o.Shared && netkit.LANAddress(o.URLs) == "" && !l.Has(NoLANAddress) {
		l.add(NoLANAddress, "", "")
	}
}
