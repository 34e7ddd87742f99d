package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/config"
	"hearth/app/internal/mdns"
	"hearth/discovery"
	"hearth/internal/base/wording"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

const (
	// multicastWait is how long to wait for responses. Devices in power-saving mode
	// respond about a second late.
	multicastWait = 3 * time.Second

	// maxArrivalAge is how long a new connection counts as proof that the firewall is open. It
	// leaves the time to connect a device and then start the test.
	maxArrivalAge = 30 * time.Second
)

// SelfTest checks whether other computers can discover and reach the relay. If the relay
// is closed to the network, that is the only result.
func (srv *Server) SelfTest(ctx context.Context) ([]admin.Check, error) {
	srv.mu.Lock()
	addrs := listenerAddrs(srv.listeners)
	folder := srv.settings.Folder.Value
	srv.mu.Unlock()
	state := srv.node.Snapshot()
	if !reachable(addrs) {
		return []admin.Check{{
			Title: "Open to the network", Outcome: admin.OutcomeBad, Detail: state.Status.Quiet,
			Advice: "Turn on sharing under Devices, or start the relay with --share.",
		}}, nil
	}
	port := addrs[0].Port
	results, probeErr := discovery.CheckMulticast(ctx, multicastWait, state.Options)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	state = srv.node.Snapshot() // pending announcements have finished by now
	checks := multicastChecks(results, probeErr)
	checks = append(checks, announcedCheck(state.Status))
	checks = append(checks, srv.probeAnnounced(ctx, state.Status.Announced, port)...)
	if len(state.OldAddrs) > 0 {
		checks = append(checks, addressChangeCheck(state.OldAddrs))
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

	// phone_listen applies without a restart, so srv.settings may be out of date.
	saved, _ := config.ReadFile(folder) // an invalid file leaves the default
	in := Inbound{RelayPort: port, Phones: saved.PhoneAddr(), Subnets: discovery.Subnets(state.Options)}
	last := srv.remote.last.Load()
	if last != nil && !discovery.Neighbour(last.from, state.Options) {
		last = nil // a firewall has other rules for a VPN or a container
	}
	return append(checks, firewallCheck(runtime.GOOS, in, last, time.Now())), nil
}

// multicastChecks reports whether multicast works on each interface and whether other
// devices respond. The evidence is from this test: the echo of its own query, and the packets of
// other computers.
func multicastChecks(results []discovery.MulticastCheck, probeErr error) (checks []admin.Check) {
	if probeErr != nil {
		return []admin.Check{{
			Title: "Connected to a network", Outcome: admin.OutcomeBad, Detail: wording.ErrorSentence(probeErr),
			Advice: "Connect the relay's computer to the network that the other devices are on.",
		}}
	}
	works, others := false, 0
	for _, t := range results {
		check := admin.Check{Title: "Multicast on " + t.Interface, Outcome: outcome(t.Err == nil)}
		switch {
		case errors.Is(t.Err, discovery.ErrPortTaken):
			check.Detail = fmt.Sprintf("Another program has exclusive use of the discovery port (UDP %d).", netkit.MDNSPort)
			check.Advice = "Stop that program or configure it to share the port. Until then, enter the relay's address in your apps."
		case t.Err != nil:
			check.Detail = wording.ErrorSentence(t.Err)
			check.Advice = multicastAdvice(runtime.GOOS) + " Until then, enter the relay's address in your apps."
		default:
			works, others = true, others+len(t.Others)
			check.Detail = "The relay's computer receives its own queries on this interface."
		}
		checks = append(checks, check)
	}
	switch {
	case !works: // no query was sent
	case others > 0:
		checks = append(checks, admin.Check{
			Title: "Other devices respond", Outcome: admin.OutcomeGood,
			Detail: "Received responses from " + english.Plural(others, "address", "addresses") + ".",
		})
	default:
		checks = append(checks, admin.Check{
			Title: "Other devices respond", Outcome: admin.OutcomeUnknown,
			Detail: "No responses. Either no other device uses mDNS, or the network isolates its devices, as guest Wi-Fi does.",
			Advice: "If a device cannot find the relay, connect both to the same non-guest Wi-Fi and turn off “client isolation” in the router. Or enter the relay's address in your apps.",
		})
	}
	return checks
}

// announcedCheck reports where the relay is announced; [admin.Neighbourhood] gives the evidence.
func announcedCheck(status admin.Neighbourhood) admin.Check {
	check := admin.Check{Kind: admin.CheckAnnounced, Title: "Announced on the network", Outcome: outcome(len(status.Announced) > 0)}
	if len(status.Announced) == 0 {
		check.Detail = status.Quiet
		check.Advice = "Check the unused interfaces in Settings > Network. Use --interface NAME to announce on one anyway."
		return check
	}
	var where []string
	for _, a := range status.Announced {
		where = append(where, fmt.Sprintf("on %s as “%s” at %s", a.Interface, a.Instance, strings.Join(a.Addresses, ", ")))
	}
	check.Detail = "Announced " + strings.Join(where, "; ") + "."
	return check
}

// probeAnnounced checks that each announced address leads to this relay.
func (srv *Server) probeAnnounced(ctx context.Context, announced []admin.Announcement, port uint16) []admin.Check {
	var addrs []config.ListenAddr
	for _, a := range announced {
		for _, text := range a.Addresses {
			addr, err := netip.ParseAddr(text)
			if err != nil {
				continue // announced addresses are always valid
			}
			if !mdns.IsRoutable(addr) {
				addr = addr.WithZone(a.Interface)
			}
			if p := (config.ListenAddr{Addr: addr, Port: port}); !slices.Contains(addrs, p) {
				addrs = append(addrs, p)
			}
		}
	}
	local, err := net.InterfaceAddrs()
	isLocal := func(addr netip.Addr) bool {
		return err == nil && slices.ContainsFunc(local, func(a net.Addr) bool {
			prefix, err := netip.ParsePrefix(a.String())
			return err == nil && prefix.Addr() == addr.WithZone("")
		})
	}
	checks := make([]admin.Check, len(addrs))
	var wg sync.WaitGroup
	for i, p := range addrs {
		wg.Go(func() { checks[i] = reachabilityCheck(p, isLocal(p.Addr), checkIdentity(ctx, p, srv.relay.ID())) })
	}
	wg.Wait()
	return checks
}

// reachabilityCheck reports the result of probing p. local is false if the address
// belongs to another computer, such as a router. The evidence is a TLS handshake in this test. It
// starts on the relay's computer and bypasses most firewalls, so the title does not say "reachable".
func reachabilityCheck(p config.ListenAddr, local bool, probeErr error) admin.Check {
	check := admin.Check{Title: "Listening at " + p.String()}
	switch {
	case probeErr == nil:
		check.Outcome, check.Detail = admin.OutcomeGood, "The relay responds to requests from the relay's computer."
	case errors.Is(probeErr, certs.ErrWrongRelay):
		check.Outcome, check.Detail = admin.OutcomeBad, "Another server responds at this address."
		check.Advice = "Correct the announced addresses, or forward the port to the relay's computer."
	case local:
		check.Outcome, check.Detail = admin.OutcomeBad, wording.ErrorSentence(probeErr)
		check.Advice = "This is a local address, so a firewall on the relay's computer is blocking it. Allow the relay's port."
	default: // many routers do not support NAT loopback
		check.Outcome, check.Detail = admin.OutcomeUnknown, wording.ErrorSentence(probeErr)+" It may still work from another device."
		check.Advice = "This address belongs to another computer. Forward the port from that router or container host to the relay's computer."
	}
	return check
}

// addressChangeCheck reports that the relay's address has changed.
func addressChangeCheck(before []string) admin.Check {
	return admin.Check{
		Kind: admin.CheckAddressChange, Title: "Address unchanged", Outcome: admin.OutcomeBad,
		Detail: "The relay's address has changed. Previously: " + strings.Join(before, ", ") + ".",
		Advice: "Update devices that use the old address. Reserve a fixed address for the relay's computer in your router.",
	}
}

// firewallCheck reports whether a firewall may block clients. Reading its rules takes privileges,
// so the only evidence is last, a connection from the LAN that is at most maxArrivalAge old; it may
// be nil. A request proves nothing, because a new rule spares the open connections. The evidence
// covers only the relay's port, so the rule is shown in either case.
func firewallCheck(system string, in Inbound, last *arrival, now time.Time) admin.Check {
	check := admin.Check{Title: "Firewall", Outcome: admin.OutcomeUnknown}
	f, ok := detectFirewall(system, os.DirFS("/"))
	if ok {
		check.Kind = admin.CheckFirewall
		check.Advice, check.Command = f.admit(in)
	}

	evidence := "Hearth has no record of a connection from this network."
	if last != nil {
		age := humanize.RelTime(last.at, now.Add(time.Second), "before", "after") // rounded up, to avoid "now"
		evidence = "Another device last opened a connection " + age + " this test, from " + last.from.String() + "."
	}

	switch {
	case last != nil && now.Sub(last.at).Abs() <= maxArrivalAge:
		check.Outcome, check.Detail = admin.OutcomeGood, evidence
		if ok {
			check.Detail += " Hearth cannot tell whether " + f.name + " also allows phones and discovery."
		}
	case ok:
		check.Detail = "The relay's computer uses " + f.name + ". Hearth cannot tell whether it allows incoming connections now. " + evidence
	default:
		check.Detail = "No firewall was found on the relay's computer, but Hearth cannot rule one out. " + evidence
		check.Advice = "To check, start Hearth on another device, and test again at once. If it cannot connect, allow " + in.portList() + " in any firewall."
	}
	return check
}

func outcome(good bool) admin.Outcome {
	if good {
		return admin.OutcomeGood
	}
	return admin.OutcomeBad
}
