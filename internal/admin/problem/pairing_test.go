package problem

import (
	"slices"
	"strings"
	"testing"

	"hearth/internal/base/cause"
	"hearth/relay/console"
)

func TestObstacles(t *testing.T) {
	notice := []console.Warning{{Code: NotAnnounced, Title: "Notice."}}
	multicast := console.Check{Title: "Multicast on eth0", Outcome: console.OutcomeBad}
	announced := console.Check{Title: cause.AnnouncedCheck, Outcome: console.OutcomeBad}
	alone := console.Check{Title: "Other devices respond", Outcome: console.OutcomeUnknown, Advice: "x"}
	firewall := console.Check{Title: cause.FirewallCheck, Detail: "This computer uses ufw.", Advice: "x"}
	noFirewall := console.Check{Title: cause.FirewallCheck, Detail: cause.NoFirewall, Advice: "x"}

	for name, c := range map[string]struct {
		notices []console.Warning
		checks  []console.Check
		want    []string
	}{
		"healthy":     {checks: []console.Check{alone, noFirewall}},
		"visited":     {checks: []console.Check{{Title: cause.FirewallCheck, Outcome: console.OutcomeGood}}},
		"blocked":     {checks: []console.Check{multicast, announced}, want: []string{"Multicast"}},
		"unannounced": {checks: []console.Check{announced}, want: []string{"Announced"}},
		"known":       {notices: notice, checks: []console.Check{multicast, announced, firewall}, want: []string{"Notice.", "The relay's computer uses ufw."}},
	} {
		got := Obstacles(console.Overview{Notices: c.notices}, c.checks)
		if !slices.EqualFunc(got, c.want, func(o Obstacle, want string) bool { return strings.Contains(o.Text, want) }) {
			t.Errorf("%s: got %v, want %q", name, got, c.want)
		}
	}
}

func TestNoticesOfRelay(t *testing.T) {
	o := console.Overview{Shared: true, Notices: []console.Warning{{Code: NoLANAddress}, {Code: NotAnnounced}, {Code: "later"}}}
	list := Facts{Overview: o}.Problems()
	if codes(list) != "no_lan_address not_announced" || list.Check() != nil || len(list.Report()) > 0 {
		t.Errorf("got %v, the check %v and the report %q", list, list.Check(), list.Report())
	}
}
