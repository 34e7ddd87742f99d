package problem

import (
	"slices"
	"strings"
	"testing"

	"hearth/relay/admin"
)

func TestObstacles(t *testing.T) {
	notice := List{{Code: NotAnnounced, Title: "Notice."}}
	multicast := admin.Check{Title: "Multicast on eth0", Outcome: admin.OutcomeBad}
	announced := admin.Check{Kind: admin.CheckAnnounced, Title: "Announced", Outcome: admin.OutcomeBad}
	alone := admin.Check{Title: "Other devices respond", Outcome: admin.OutcomeUnknown, Advice: "x"}
	firewall := admin.Check{Kind: admin.CheckFirewall, Detail: "The relay's computer uses ufw.", Advice: "x"}
	noFirewall := admin.Check{Title: "Firewall", Advice: "x"}

	for name, c := range map[string]struct {
		notices List
		checks  []admin.Check
		want    []string
	}{
		"healthy":     {checks: []admin.Check{alone, noFirewall}},
		"visited":     {checks: []admin.Check{{Kind: admin.CheckFirewall, Outcome: admin.OutcomeGood}}},
		"moved":       {checks: []admin.Check{{Kind: admin.CheckAddressChange, Outcome: admin.OutcomeBad}}},
		"blocked":     {checks: []admin.Check{multicast, announced}, want: []string{"Multicast"}},
		"unannounced": {checks: []admin.Check{announced}, want: []string{"Announced"}},
		"known":       {notices: notice, checks: []admin.Check{multicast, announced, firewall}, want: []string{"Notice.", "The relay's computer uses ufw."}},
	} {
		got := Obstacles(admin.Overview{Problems: c.notices}, c.checks)
		if !slices.EqualFunc(got, c.want, func(o Obstacle, want string) bool { return strings.Contains(o.Text, want) }) {
			t.Errorf("%s: got %v, want %q", name, got, c.want)
		}
	}
}

func TestNoticesOfRelay(t *testing.T) {
	o := admin.Overview{Shared: true, Problems: List{New(NoLANAddress, "", ""), New(NotAnnounced, "", "")}}
	list := Facts{Overview: o}.Problems()
	if codes(list) != "no_lan_address not_announced" || list.Check() != nil || len(list.Report().Problems) > 0 {
		t.Errorf("got %v, the check %v and the report %v", list, list.Check(), list.Report())
	}
}
