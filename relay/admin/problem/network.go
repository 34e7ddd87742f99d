package problem

import (
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

func (l *List) addNetwork(o admin.Overview) {
	// The released field describes a full disk, a public client, or both.
	if i := strings.Index(o.Problem, cause.PublicClient); i >= 0 {
		l.add(Exposed, "", o.Problem[i:])
	} else if o.Problem != "" && !l.Has(DiskFull) {
		l.add(other, o.Problem, "")
	}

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
