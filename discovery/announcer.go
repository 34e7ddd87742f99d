package discovery

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"hearth/internal/base/wake"
	"hearth/internal/base/wording"
)

// An Announcer advertises one service. It is safe for concurrent use.
type Announcer struct {
	updates chan Service
	quit    chan struct{}
	done    chan struct{}
	changes chan struct{}
	claims  chan netip.AddrPort
	stop    sync.Once
	err     error // error from sending goodbyes; valid once done is closed

	mu     sync.Mutex
	status Status
}

// Announce advertises s until Close is called. It waits for a usable interface, announces
// again within seconds of a network change or suspend, and renames the instance if a
// service with a different ID has its name. Status reports any problem, including an
// invalid service.
func Announce(s Service, o Options) *Announcer {
	s = s.clone()
	a := &Announcer{
		updates: make(chan Service),
		quit:    make(chan struct{}),
		done:    make(chan struct{}),
		changes: make(chan struct{}, 1),
		claims:  make(chan netip.AddrPort, maxHostAddresses),
		status:  Status{Quiet: "Not announced yet."},
	}
	go func() {
		defer close(a.done)
		r := &responder{monitor: newInterfaceMonitor(o), registrations: make(map[*conn]*registration), publish: a.publish, claims: a.claims}
		r.update(s, time.Now())
		a.err = r.run(a.updates, a.quit)
		a.publish(Status{Quiet: "No longer announced."})
	}()
	return a
}

// Status returns the current announcements, or the reason why there are none.
func (a *Announcer) Status() Status {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.status
}

// Changes returns a channel that signals status changes.
func (a *Announcer) Changes() <-chan struct{} { return a.changes }

// Claims returns a channel that receives the addresses at which others announce the
// service's host name, which derives from its ID. A claim proves nothing: it may be forged,
// or be a former address from a cache. Claims repeat, and are dropped if the channel is full.
func (a *Announcer) Claims() <-chan netip.AddrPort { return a.claims }

// Update replaces the service, withdrawing outdated records first. It does nothing after
// Close.
func (a *Announcer) Update(s Service) {
	s = s.clone()
	select {
	case a.updates <- s:
	case <-a.done:
	}
}

// Close sends goodbye packets and waits for the announcer to stop. It returns any send
// error. Repeated calls return the same result.
func (a *Announcer) Close() error {
	a.stop.Do(func() { close(a.quit) })
	<-a.done
	return a.err
}

func (a *Announcer) publish(s Status) {
	a.mu.Lock()
	same := s.Quiet == a.status.Quiet && slices.Equal(s.Unused, a.status.Unused) && slices.EqualFunc(s.Announced, a.status.Announced, func(x, y Announcement) bool {
		return x.Interface == y.Interface && x.Name == y.Name && x.Instance == y.Instance && slices.Equal(x.Addresses, y.Addresses)
	})
	a.status = s
	a.mu.Unlock()
	if !same {
		wake.Signal(a.changes)
	}
}

// A responder holds the state owned by an Announcer's goroutine.
type responder struct {
	monitor       *interfaceMonitor
	registrations map[*conn]*registration
	service       Service
	label         int   // index into service.labels()
	zone          *zone // nil if the service is invalid
	err           error // validation error
	vpns          int   // VPN interfaces at the last poll
	publish       func(Status)
	claims        chan<- netip.AddrPort
}

func (r *responder) run(updates <-chan Service, quit <-chan struct{}) error {
	defer r.monitor.close()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-quit:
			return r.goodbye()
		case s := <-updates:
			r.update(s, time.Now())
		case p := <-r.monitor.in:
			r.handlePacket(p, time.Now())
		case <-timer.C:
		}
		now := time.Now()
		r.syncInterfaces(now)
		next := r.monitor.next
		for _, reg := range r.registrations {
			if !r.hasAddresses(reg) {
				continue
			}
			reg.step(r.zone, now)
			if w := reg.nextWakeup(); !w.IsZero() && w.Before(next) {
				next = w
			}
		}
		r.publish(r.status())
		timer.Reset(time.Until(next))
	}
}

// syncInterfaces adds and removes registrations as interfaces change. The remaining
// interfaces announce again and withdraw lost addresses: if two interfaces share a
// network, peers may have cached only the addresses of the one that went away. They also
// announce again when a VPN starts or stops, which reveals whether it blocks multicast.
func (r *responder) syncInterfaces(now time.Time) {
	changes := r.monitor.poll(now)
	vpns := r.monitor.countVPNs()
	if len(changes) == 0 && vpns == r.vpns {
		return
	}
	r.vpns = vpns

	var gone []netip.Addr
	for _, c := range changes {
		prev := r.registrations[c.before]
		delete(r.registrations, c.before)
		if prev != nil {
			gone = append(gone, prev.announcedAddrs...)
		}
		if c.after == nil {
			continue
		}
		reg := newRegistration(c.after, now)
		if prev != nil {
			reg.inherit(prev)
		}
		r.registrations[c.after] = reg
	}
	gone = slices.DeleteFunc(gone, r.owns)
	for _, reg := range r.registrations {
		if reg.announced() {
			reg.announcedAddrs = slices.Concat(reg.announcedAddrs, gone)
			reg.reannounce(now)
		}
	}
}

// owns reports whether a is an address of an open interface.
func (r *responder) owns(a netip.Addr) bool {
	for _, c := range r.monitor.conns {
		if c.iface.owns(a) {
			return true
		}
	}
	return false
}

// update switches to s and withdraws the previous name if it changed.
func (r *responder) update(s Service, now time.Time) {
	old := r.zone
	if s.Name != r.service.Name || s.ID != r.service.ID || s.Type != r.service.Type {
		r.label = s.firstLabel()
	}
	zone, err := s.zone(r.label)
	if old != nil && (zone == nil || zone.instance != old.instance || zone.host != old.host) {
		if err := r.goodbye(); err != nil {
			r.monitor.log.Debug("withdrawing name failed", "name", old.label, "error", err)
		}
		for _, reg := range r.registrations {
			reg.restart(now)
		}
	}
	r.service, r.zone, r.err = s, zone, err
	for _, reg := range r.registrations {
		if reg.announced() && !r.hasAddresses(reg) {
			if err := reg.goodbye(r.zone); err != nil {
				r.monitor.log.Debug("withdrawing service failed", "interface", reg.conn.iface.name, "error", err)
			}
			reg.restart(now)
		}
		reg.reannounce(now)
	}
}

func (r *responder) goodbye() error {
	var errs []error
	for _, reg := range r.registrations {
		errs = append(errs, reg.goodbye(r.zone))
	}
	return errors.Join(errs...)
}

// handlePacket answers queries and detects name conflicts.
func (r *responder) handlePacket(in packet, now time.Time) {
	reg := r.registrations[in.conn]
	if reg == nil || !r.hasAddresses(reg) {
		return // the interface changed, or the service has no address on it
	}
	if in.msg.Response {
		r.reportClaims(in)
		if id, found := r.zone.findConflict(slices.Concat(in.msg.Answer, in.msg.Extra)); found {
			r.resolveConflict(reg, id, now)
		}
		return
	}
	// A query with authority records for our name is a probe.
	id, probed := r.zone.findConflict(in.msg.Ns)
	if probed && !reg.announced() && id < r.zone.id {
		r.rename(now) // simultaneous probe tiebreak (RFC 6762, section 8.2)
		return
	}
	addresses := r.zone.addresses(in.conn.iface)
	want := r.zone.wanted(in.msg, addresses)
	if want == noRecords || !reg.announced() {
		return
	}
	if in.from.Port() != port {
		r.reply(in, legacy(r.zone.response(want, addresses), in.msg))
		return
	}

	// A unicast question (RFC 6762, section 5.4) gets both answers. Multicast may not reach
	// the sender, and unicast may reach another program that shares its port.
	reg.scheduleResponse(want, probed, now)
	if slices.ContainsFunc(in.msg.Question, wantsUnicast) && in.conn.iface.onLink(in.from.Addr()) {
		r.reply(in, r.zone.response(want, addresses))
	}
}

// wantsUnicast reports whether q has the unicast-response bit, which is the cache-flush bit of a record.
func wantsUnicast(q dns.Question) bool { return q.Qclass&cacheFlush != 0 }

// reply sends m to the sender of a query by unicast.
func (r *responder) reply(query packet, m *dns.Msg) {
	if err := query.conn.reply(m, query.from); err != nil {
		r.monitor.log.Debug("sending reply failed", "to", query.from, "error", err)
	}
}

// reportClaims reports the foreign addresses that a response gives for our host name. It
// reads the records, not the sender's address, which may be that of an mDNS reflector.
func (r *responder) reportClaims(in packet) {
	for _, rr := range slices.Concat(in.msg.Answer, in.msg.Extra) {
		srv, ok := rr.(*dns.SRV)
		if !ok || !strings.EqualFold(srv.Target, r.zone.host) {
			continue
		}

		for _, a := range in.addHostAddresses(nil, r.zone.host) {
			if r.owns(a.WithZone("")) || slices.Contains(r.zone.overrideAddrs, a.WithZone("")) {
				continue
			}
			select {
			case r.claims <- netip.AddrPortFrom(a, srv.Port):
			default:
			}
		}
		return
	}
}

// resolveConflict handles a response that claims our name. A service that is still
// probing yields. If both are announced, as after two networks merge, the greater ID
// yields.
func (r *responder) resolveConflict(reg *registration, id string, now time.Time) {
	if reg.announced() && id != "" && id > r.zone.id {
		reg.defend(now)
		return
	}
	r.rename(now)
}

// rename switches to the next label. It sends no goodbye, which would also withdraw the
// winner's records.
func (r *responder) rename(now time.Time) {
	if r.label+1 == len(r.service.labels()) {
		return // conflicts on every label are deliberate; more renaming would not help
	}
	r.label++
	r.monitor.log.Info("name conflict on the network, renaming", "name", r.zone.label)
	r.zone, r.err = r.service.zone(r.label)
	for _, reg := range r.registrations {
		reg.restart(now)
	}
}

func (r *responder) status() Status {
	if r.zone == nil {
		return Status{Quiet: wording.ErrorSentence(r.err)}
	}
	s := Status{Unused: slices.Clone(r.monitor.unused)}
	var problems []string
	notListening := 0
	for _, reg := range r.registrations {
		switch name := reg.conn.iface.name; {
		case !r.hasAddresses(reg):
			notListening++
			s.Unused = append(s.Unused, Unused{Interface: name, Reason: "the service does not listen on it"})
		case reg.announced() && reg.err == nil:
			s.Announced = append(s.Announced, Announcement{
				Interface: name, Addresses: r.zone.addresses(reg.conn.iface), Name: r.service.Name, Instance: r.zone.label,
			})
		case reg.err != nil:
			problems = append(problems, wording.ErrorSentence(reg.err))
			s.Unused = append(s.Unused, Unused{Interface: name, Reason: reg.err.Error()})
		}
	}
	slices.SortFunc(s.Announced, func(x, y Announcement) int { return cmp.Compare(x.Interface, y.Interface) })
	slices.SortStableFunc(s.Unused, func(x, y Unused) int { return cmp.Compare(x.Interface, y.Interface) })
	switch {
	case len(s.Announced) > 0:
	case len(r.registrations) == 0 && r.monitor.err != nil:
		s.Quiet = wording.ErrorSentence(r.monitor.err)
		s.PortTaken = errors.Is(r.monitor.err, ErrPortTaken)
	case len(problems) > 0:
		s.Quiet = slices.Min(problems) // the same in any order of the map
	case notListening == len(r.registrations):
		s.Quiet = "The listen address is not on any of the computer's networks."
	default:
		s.Quiet = "Checking that the name is available."
	}
	return s
}

// hasAddresses reports whether the service has an address to announce on an interface.
func (r *responder) hasAddresses(reg *registration) bool {
	return r.zone != nil && len(r.zone.addresses(reg.conn.iface)) > 0
}
