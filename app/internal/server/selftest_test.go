package server

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

// Each interface gets a check. Responses are checked only if a query was sent.
func TestMulticastChecks(t *testing.T) {
	for name, test := range map[string]struct {
		results []discovery.MulticastCheck
		failed  error
		want    map[string]admin.Outcome
	}{
		"no network": {failed: discovery.ErrNoNetwork, want: map[string]admin.Outcome{"Connected to a network": admin.OutcomeBad}},
		"port in use": {
			results: []discovery.MulticastCheck{{Interface: "eth0", Err: discovery.ErrPortTaken}},
			want:    map[string]admin.Outcome{"Multicast on eth0": admin.OutcomeBad},
		},
		"one of two": {
			results: []discovery.MulticastCheck{{Interface: "eth0", Err: errors.New("not permitted")}, {Interface: "wlan0"}},
			want:    map[string]admin.Outcome{"Multicast on eth0": admin.OutcomeBad, "Multicast on wlan0": admin.OutcomeGood, "Other devices respond": admin.OutcomeUnknown},
		},
	} {
		got := make(map[string]admin.Outcome)
		for _, c := range multicastChecks(test.results, test.failed) {
			got[c.Title] = c.Outcome
			if c.Detail == "" || (c.Outcome == admin.OutcomeGood) != (c.Advice == "") {
				t.Errorf("%s: got %+v, want a detail, and advice only on failure", name, c)
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

// A failed probe is an error for a local address and inconclusive for a router's.
func TestReachabilityCheck(t *testing.T) {
	failed := errors.New("no response")
	for name, test := range map[string]struct {
		local  bool
		failed error
		want   admin.Outcome
	}{
		"local":           {true, nil, admin.OutcomeGood},
		"local, blocked":  {true, failed, admin.OutcomeBad},
		"router":          {false, nil, admin.OutcomeGood},
		"router, blocked": {false, failed, admin.OutcomeUnknown},
	} {
		c := reachabilityCheck(config.ListenAddr{Addr: config.Loopback, Port: 2451}, test.local, test.failed)
		if c.Outcome != test.want || c.Detail == "" || (test.failed == nil) != (c.Advice == "") {
			t.Errorf("%s: unexpected check %+v", name, c)
		}
	}
}

// The probe tells this relay from any other server, and neither relay counts a refusal.
func TestProbeAnnounced(t *testing.T) {
	srv := startServer(t, config.File{RequireKeys: new(true)})
	other := startServer(t, config.File{RequireKeys: new(true)})
	web := httptest.NewServer(http.NotFoundHandler())
	defer web.Close()

	announced := []admin.Announcement{{Addresses: []string{"127.0.0.1"}}}
	for _, test := range []struct {
		port    uint16
		outcome admin.Outcome
		detail  string
	}{
		{config.ListenerAddr(srv.listeners[0]).Port, admin.OutcomeGood, "The relay responds"},
		{config.ListenerAddr(other.listeners[0]).Port, admin.OutcomeBad, "Another server responds"},
		{config.ListenerAddr(web.Listener).Port, admin.OutcomeBad, "Another server responds"},
		{uint16(porttest.Reserve(t)), admin.OutcomeBad, "No response"},
	} {
		checks := srv.probeAnnounced(t.Context(), announced, test.port)
		if len(checks) != 1 || checks[0].Outcome != test.outcome || !strings.HasPrefix(checks[0].Detail, test.detail) {
			t.Errorf("got %+v, want %q", checks, test.detail)
		}
	}

	for _, s := range []*Server{srv, other} {
		if refusals, err := s.Refusals(t.Context()); err != nil || len(refusals) > 0 {
			t.Errorf("refusals = %+v, %v", refusals, err)
		}
	}
}

// The firewall check is inconclusive until another device connects. A firewall's command stays
// after that, because phones use another port.
func TestFirewallCheck(t *testing.T) {
	now := time.Now()
	client := netip.MustParseAddr("192.0.2.7")
	recent := &arrival{from: client, at: now.Add(-9 * time.Second)}
	old := &arrival{from: client, at: now.Add(-5 * time.Minute)}

	for name, test := range map[string]struct {
		system string
		last   *arrival
		want   admin.Outcome
		detail string
	}{
		"firewall":                {"windows", nil, admin.OutcomeUnknown, "the Windows firewall"},
		"no firewall":             {"plan9", nil, admin.OutcomeUnknown, "No firewall was found"},
		"firewall and client":     {"windows", recent, admin.OutcomeGood, "192.0.2.7"},
		"client only":             {"plan9", recent, admin.OutcomeGood, "10 seconds before this test, from 192.0.2.7"},
		"firewall and old client": {"windows", old, admin.OutcomeUnknown, "5 minutes before this test"},
		"old client only":         {"plan9", old, admin.OutcomeUnknown, "5 minutes before this test"},
	} {
		c := firewallCheck(test.system, homeInbound, test.last, now)
		if c.Outcome != test.want || !strings.Contains(c.Detail, test.detail) {
			t.Errorf("%s: unexpected check %+v", name, c)
		}

		hasFirewall := test.system == "windows"
		needsAdvice := hasFirewall || c.Outcome != admin.OutcomeGood
		if (c.Advice != "") != needsAdvice || strings.Contains(c.Command, "localport=2452") != hasFirewall {
			t.Errorf("%s: unexpected advice %q, %q", name, c.Advice, c.Command)
		}
	}
}
