package discovery

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

const (
	// maxQuestions and maxQuerySize keep a query within a 1,500-byte packet. Remaining
	// questions go into the next query.
	maxQuestions = 16
	maxQuerySize = 1300
	// queryGap is the minimum time between such packets.
	queryGap = 200 * time.Millisecond
	// mergeWindow is how early a liveness check may be sent to join one that is due, so
	// that checks converge on shared packets.
	mergeWindow = checkInterval / 2
)

// refreshAt returns when to refresh rec, if at all. An idle browser does not refresh a
// legacy record, because that would take a query every few seconds.
func (c *cache) refreshAt(rec *recordTTL) (at time.Time, ok bool) {
	if rec.legacy && !c.active {
		return time.Time{}, false
	}
	return rec.refreshAt()
}

// check returns when to query the SRV record of s next, if at all.
func (c *cache) check(s *service) (at time.Time, ok bool) {
	if !c.active {
		return c.refreshAt(&s.srv)
	}
	return s.srv.checkAt(c.jitter)
}

// next returns the earliest time at which a record expires, goes stale or needs a query.
// It returns zero if there is none.
func (c *cache) next(now time.Time) (next time.Time) {
	soonest := func(at time.Time) {
		if next.IsZero() || at.Before(next) {
			next = at
		}
	}
	query := func(at time.Time, ok bool) {
		if earliest := c.lastQuery.Add(queryGap); ok && at.Before(earliest) {
			at = earliest
		}
		if ok {
			soonest(at)
		}
	}
	for rec := range c.records() {
		if !rec.alive(now) {
			continue
		}
		soonest(rec.expires)
		if staleAt := rec.responseDeadline(); rec.queries >= maxUnanswered && staleAt.After(now) {
			soonest(staleAt)
		}
		query(c.refreshAt(rec))
	}
	for _, s := range c.services {
		if s.srv.alive(now) {
			query(c.check(s))
		}
	}
	return next
}

// query builds a query for records that are due for a refresh or liveness check. A full
// query also browses for instances and missing records. It returns nil if nothing is due
// or queryGap has not elapsed.
func (c *cache) query(full bool, now time.Time) *dns.Msg {
	if !full && now.Before(c.lastQuery.Add(queryGap)) {
		return nil
	}
	m := new(dns.Msg)
	addQuestions := func(name string, types ...uint16) bool {
		if len(m.Question)+len(types) > maxQuestions {
			return false
		}
		for _, t := range types {
			m.Question = append(m.Question, dns.Question{Name: name, Qtype: t, Qclass: dns.ClassINET})
		}
		return true
	}
	needsRefresh := func(rec *recordTTL) bool {
		at, ok := c.refreshAt(rec)
		return ok && rec.alive(now) && !now.Before(at)
	}
	horizon := now
	for _, s := range c.services {
		full = full || needsRefresh(&s.ptr)
		if at, ok := c.check(s); ok && s.srv.alive(now) && !now.Before(at) {
			horizon = now.Add(mergeWindow)
			full = full || s.ptr.legacy // one response then renews all short-lived records
		}
	}
	if full {
		addQuestions(c.typ, dns.TypePTR)
	}
	for _, key := range slices.Sorted(maps.Keys(c.services)) {
		s := c.services[key]
		if full && needsRefresh(&s.ptr) {
			s.ptr.markQueried(now)
		}
		at, ok := c.check(s)
		if (ok && s.srv.alive(now) && !horizon.Before(at) || full && s.srv.stale(now)) && addQuestions(s.name, dns.TypeSRV) {
			s.srv.markQueried(now)
		}
		if (needsRefresh(&s.text) || full && !s.text.alive(now)) && addQuestions(s.name, dns.TypeTXT) {
			s.text.markQueried(now)
		}
		old := slices.DeleteFunc(slices.Collect(maps.Values(s.addresses)), func(rec *recordTTL) bool { return !needsRefresh(rec) })
		if (len(old) > 0 || full && s.host != "" && !s.anyAddress(recordTTL.alive, now)) && addQuestions(s.host, dns.TypeA, dns.TypeAAAA) {
			for _, rec := range old {
				rec.markQueried(now)
			}
		}
	}
	if len(m.Question) == 0 {
		return nil
	}
	c.lastQuery = now
	if full {
		c.addKnownAnswers(m, now)
	}
	return m
}

// observeQuery counts another host's multicast questions as our own, for duplicate
// question suppression (RFC 6762, section 7.3) and passive observation of failures
// (section 10.5).
func (c *cache) observeQuery(m *dns.Msg, now time.Time) {
	for _, q := range m.Question {
		s := c.services[dns.CanonicalName(q.Name)]
		if s == nil || q.Qclass != dns.ClassINET || q.Qtype != dns.TypeSRV && q.Qtype != dns.TypeANY {
			continue // includes unicast-response questions, whose answers we would not see
		}
		if s.srv.legacy {
			continue // multicast answers do not arrive here
		}
		isKnownSRV := func(rr dns.RR) bool {
			return rr.Header().Rrtype == dns.TypeSRV && strings.EqualFold(rr.Header().Name, q.Name)
		}
		if !slices.ContainsFunc(m.Answer, isKnownSRV) {
			s.srv.observeQuery(now)
		}
	}
}

// addKnownAnswers lists cached instances so that they do not respond (RFC 6762, section
// 7.1). It omits those that are stale or past half their TTL.
func (c *cache) addKnownAnswers(m *dns.Msg, now time.Time) {
	for _, s := range c.services {
		if left := s.ptr.expires.Sub(now); s.fresh(now) && !s.stale(now) && left > s.ptr.ttl/2 && m.Len() < maxQuerySize {
			m.Answer = append(m.Answer, &dns.PTR{
				Hdr: dns.RR_Header{Name: c.typ, Rrtype: dns.TypePTR, Class: dns.ClassINET, Ttl: uint32(left / time.Second)},
				Ptr: s.name,
			})
		}
	}
}
