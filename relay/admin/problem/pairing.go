package problem

import "hearth/relay/admin"

// Obstacle is a reason why a new device may not find or reach the relay. Its texts are untrusted.
type Obstacle struct {
	Text    string
	Command string // for a terminal on the relay's computer; may be empty, or have several lines
	Certain bool   // false for a firewall, whose rules Hearth cannot read
}

// Obstacles returns what is shown beside a pairing code: the relay's notice or else the failed checks
// of the network test, and then the firewall's rule. checks is nil while the test runs.
func Obstacles(o admin.Overview, checks []admin.Check) (list []Obstacle) {
	for _, p := range o.Problems {
		if p.Code == NotAnnounced || p.Code == NoLANAddress {
			list = append(list, Obstacle{Text: p.String(), Certain: true})
		}
	}
	hasNotice := len(list) > 0

	for _, c := range checks {
		text := c.Detail + " " + c.Advice
		explained := hasNotice || c.Kind == admin.CheckAnnounced && len(list) > 0
		switch {
		case c.Kind == admin.CheckAddressChange: // a new device gets the new address
		case c.Outcome == admin.OutcomeBad && !explained:
			list = append(list, Obstacle{Text: "The check “" + c.Title + "” failed. " + text, Command: c.Command, Certain: true})
		case c.Kind == admin.CheckFirewall && c.Advice != "":
			list = append(list, Obstacle{Text: text, Command: c.Command})
		}
	}
	return list
}
