package discovery

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/miekg/dns"

	"hearth/internal/base/lazyregexp"
)

const (
	// domain is the mDNS domain.
	domain = "local."
	// enumerationName lists all service types (RFC 6763, section 9).
	enumerationName = "_services._dns-sd._udp." + domain
	// hostTTL applies to records that contain a host name or address, otherTTL to the
	// rest. Both are in seconds (RFC 6762, section 10).
	hostTTL, otherTTL = 120, 4500
	// legacyTTL is the maximum TTL in legacy unicast responses (RFC 6762, section 6.7).
	legacyTTL = 10
	// cacheFlush is the class bit that marks a record as replacing earlier ones (RFC
	// 6762, section 10.2).
	cacheFlush = 1 << 15
	// maxTXTSize keeps an announcement within a 1,500-byte packet.
	maxTXTSize = 900
)

// recordSet is a bit set of a service's records.
type recordSet uint8

const (
	kindType recordSet = 1 << iota // PTR from enumerationName to the type
	kindPTR                        // PTR from the type to the instance
	kindSRV
	kindTXT
	kindHost // A, AAAA and NSEC

	noRecords  recordSet = 0
	ownRecords           = kindPTR | kindSRV | kindTXT | kindHost // withdrawn by a goodbye; the type is shared with other services
	allRecords           = kindType | ownRecords
)

// A zone generates the DNS records of one service. Addresses are supplied per interface.
type zone struct {
	id, label           string
	typ, instance, host string // fully qualified and escaped as by package dns
	port                uint16
	txt                 []string
	listenAddr          netip.Addr   // Service.At
	onlyAddrs           []netip.Addr // Service.Only
	overrideAddrs       []netip.Addr // Service.Addresses
}

// addresses returns the addresses to announce on an interface. If there are none, the
// service is not announced there.
func (z *zone) addresses(ifc iface) []netip.Addr {
	if len(z.overrideAddrs) > 0 {
		return z.overrideAddrs
	}
	return ifc.addresses(z.listens)
}

// listens reports whether the service accepts connections on local address a.
func (z *zone) listens(a netip.Addr) bool {
	switch {
	case len(z.onlyAddrs) > 0 && !slices.Contains(z.onlyAddrs, a):
		return false
	case !z.listenAddr.IsValid() || z.listenAddr == netip.IPv6Unspecified():
		return true
	case z.listenAddr == netip.IPv4Unspecified():
		return a.Is4()
	default:
		return a == z.listenAddr.WithZone("")
	}
}

var (
	typePattern     = lazyregexp.New(`^_[A-Za-z0-9](?:-?[A-Za-z0-9])*\._(?:tcp|udp)$`)
	nonAlphanumeric = lazyregexp.New(`[^a-z0-9]`)
)

// checkType validates a service type (RFC 6335, section 5.1; RFC 6763, section 7).
func checkType(typ string) error {
	const longest = len("_") + 15 + len("._tcp")
	if len(typ) > longest || !typePattern().MatchString(typ) {
		return fmt.Errorf("invalid service type %q: use the form _name._tcp", typ)
	}
	return nil
}

// maxNumbered is the number of numbered labels to try. It keeps the total below 15
// conflicts, after which probing would have to slow down (RFC 6762, section 8.1).
const maxNumbered = 12

// labels returns the instance names to try, in order: the plain name, numbered names (RFC
// 6762, section 9), and finally one that contains the ID.
func (s Service) labels() []string {
	all := []string{sanitize(s.Name, maxLabelLen)}
	addSuffix := func(tag string) {
		suffix := " (" + tag + ")"
		all = append(all, sanitize(s.Name, maxLabelLen-len(suffix))+suffix)
	}
	for n := range maxNumbered {
		addSuffix(strconv.Itoa(n + 2))
	}
	id := nonAlphanumeric().ReplaceAllString(strings.ToLower(s.ID), "")
	addSuffix(id[:min(16, len(id))])
	return all
}

// firstLabel returns the index of the label to try first.
func (s Service) firstLabel() int { return max(0, slices.Index(s.labels(), s.Instance)) }

// zone validates s and returns its zone, using label n.
func (s Service) zone(n int) (*zone, error) {
	if err := checkType(s.Type); err != nil {
		return nil, err
	}
	host := HostName(s.ID)
	switch {
	case sanitize(s.Name, maxLabelLen) == "":
		return nil, errors.New("service name is empty")
	case host == "":
		return nil, fmt.Errorf("service ID %q is too short to be unique", s.ID)
	case s.Port < 1 || s.Port > 65535:
		return nil, fmt.Errorf("invalid port %d", s.Port)
	}
	z := &zone{
		id:         s.ID,
		label:      s.labels()[n],
		typ:        strings.ToLower(s.Type) + "." + domain,
		host:       host + ".",
		port:       uint16(s.Port),
		listenAddr: s.At.Unmap(),
		onlyAddrs:  s.Only,
	}
	for _, a := range s.Addresses {
		if a = a.Unmap().WithZone(""); !a.IsValid() || a.IsUnspecified() || a.IsMulticast() {
			return nil, fmt.Errorf("invalid host address %v", a)
		}
		if !slices.Contains(z.overrideAddrs, a) {
			z.overrideAddrs = append(z.overrideAddrs, a)
		}
	}
	if len(z.overrideAddrs) > maxAddresses {
		return nil, fmt.Errorf("cannot announce more than %d addresses", maxAddresses)
	}
	z.instance = instanceName(z.label, z.typ)
	text, size := s.TXT, 0
	if parseTXT(escapeTXT(text))["id"] != s.ID {
		text = append([]string{"id=" + s.ID}, text...)
	}
	for _, pair := range text {
		size += len(pair) + 1
		if len(pair) > 255 || size > maxTXTSize {
			return nil, errors.New("TXT record is too long to announce")
		}
	}
	z.txt = escapeTXT(text)
	return z, nil
}

// escapeTXT escapes backslashes for package dns.
func escapeTXT(txt []string) []string {
	out := make([]string, len(txt))
	for i, s := range txt {
		out[i] = strings.ReplaceAll(s, `\`, `\\`)
	}
	return out
}

// records returns the records of one kind with their full TTLs.
func (z *zone) records(k recordSet, addresses []netip.Addr) []dns.RR {
	head := func(name string, typ uint16, class uint16, ttl uint32) dns.RR_Header {
		return dns.RR_Header{Name: name, Rrtype: typ, Class: class, Ttl: ttl}
	}
	const shared, unique = dns.ClassINET, dns.ClassINET | cacheFlush
	switch k {
	case kindType:
		return []dns.RR{&dns.PTR{Hdr: head(enumerationName, dns.TypePTR, shared, otherTTL), Ptr: z.typ}}
	case kindPTR:
		return []dns.RR{&dns.PTR{Hdr: head(z.typ, dns.TypePTR, shared, otherTTL), Ptr: z.instance}}
	case kindSRV:
		return []dns.RR{&dns.SRV{Hdr: head(z.instance, dns.TypeSRV, unique, hostTTL), Port: z.port, Target: z.host}}
	case kindTXT:
		return []dns.RR{&dns.TXT{Hdr: head(z.instance, dns.TypeTXT, unique, otherTTL), Txt: z.txt}}
	}
	// NSEC lists the existing types so that resolvers do not wait for others (RFC 6762,
	// section 6.1).
	nsec := &dns.NSEC{Hdr: head(z.host, dns.TypeNSEC, unique, hostTTL), NextDomain: z.host}
	var all []dns.RR
	for _, a := range addresses {
		if a.Is4() {
			all = append(all, &dns.A{Hdr: head(z.host, dns.TypeA, unique, hostTTL), A: a.AsSlice()})
			nsec.TypeBitMap = append(nsec.TypeBitMap, dns.TypeA)
		} else {
			all = append(all, &dns.AAAA{Hdr: head(z.host, dns.TypeAAAA, unique, hostTTL), AAAA: a.AsSlice()})
			nsec.TypeBitMap = append(nsec.TypeBitMap, dns.TypeAAAA)
		}
	}
	slices.Sort(nsec.TypeBitMap)
	nsec.TypeBitMap = slices.Compact(nsec.TypeBitMap)
	return append(all, nsec)
}

func (z *zone) collect(want recordSet, addresses []netip.Addr) (all []dns.RR) {
	for k := kindType; k <= kindHost; k <<= 1 {
		if want&k != 0 {
			all = append(all, z.records(k, addresses)...)
		}
	}
	return all
}

// response builds a response with the wanted records and the recommended additional ones
// (RFC 6763, section 12).
func (z *zone) response(want recordSet, addresses []netip.Addr) *dns.Msg {
	var next recordSet
	if want&kindPTR != 0 {
		next |= kindSRV | kindTXT | kindHost
	}
	if want&kindSRV != 0 {
		next |= kindHost
	}
	m := new(dns.Msg)
	m.Response, m.Authoritative = true, true
	m.Answer = z.collect(want, addresses)
	m.Extra = z.collect(next&^want, addresses)
	return m
}

// legacy converts m to a legacy unicast response (RFC 6762, section 6.7).
func legacy(m, question *dns.Msg) *dns.Msg {
	m.Id, m.Question = question.Id, question.Question
	for _, rr := range slices.Concat(m.Answer, m.Extra) {
		h := rr.Header()
		h.Class &^= cacheFlush
		h.Ttl = min(h.Ttl, legacyTTL)
	}
	return m
}

// goodbye builds a message that withdraws records (RFC 6762, section 10.1).
func (z *zone) goodbye(set recordSet, addresses []netip.Addr) *dns.Msg {
	m := new(dns.Msg)
	m.Response, m.Authoritative = true, true
	for _, rr := range z.collect(set, addresses) {
		if _, ok := rr.(*dns.NSEC); !ok {
			rr.Header().Ttl = 0
			m.Answer = append(m.Answer, rr)
		}
	}
	return m
}

// probe builds a probe for the instance and host names, with the proposed records (RFC
// 6762, section 8.1).
func (z *zone) probe(addresses []netip.Addr) *dns.Msg {
	m := new(dns.Msg)
	m.Question = []dns.Question{
		{Name: z.instance, Qtype: dns.TypeANY, Qclass: dns.ClassINET},
		{Name: z.host, Qtype: dns.TypeANY, Qclass: dns.ClassINET},
	}
	for _, rr := range z.collect(kindSRV|kindTXT|kindHost, addresses) {
		if _, ok := rr.(*dns.NSEC); !ok {
			rr.Header().Class &^= cacheFlush
			m.Ns = append(m.Ns, rr)
		}
	}
	return m
}

// wanted returns the records that q requests, minus its known answers (RFC 6762, section
// 7.1).
func (z *zone) wanted(q *dns.Msg, addresses []netip.Addr) (want recordSet) {
	for _, question := range q.Question {
		if class := question.Qclass &^ cacheFlush; class != dns.ClassINET && class != dns.ClassANY {
			continue
		}
		is := func(name string, types ...uint16) bool {
			return strings.EqualFold(question.Name, name) &&
				(question.Qtype == dns.TypeANY || len(types) == 0 || slices.Contains(types, question.Qtype))
		}
		if is(enumerationName, dns.TypePTR) {
			want |= kindType
		}
		if is(z.typ, dns.TypePTR) {
			want |= kindPTR
		}
		if is(z.instance, dns.TypeSRV) {
			want |= kindSRV
		}
		if is(z.instance, dns.TypeTXT) {
			want |= kindTXT
		}
		if is(z.host) { // any type: NSEC covers those that do not exist
			want |= kindHost
		}
	}
	if len(q.Answer) == 0 {
		return want
	}
	for k := kindType; k <= kindHost; k <<= 1 {
		unknown := func(rr dns.RR) bool { return rr.Header().Rrtype != dns.TypeNSEC && !isKnownAnswer(rr, q.Answer) }
		if want&k != 0 && !slices.ContainsFunc(z.records(k, addresses), unknown) {
			want &^= k
		}
	}
	return want
}

// isKnownAnswer reports whether answers contains rr with at least half its TTL.
func isKnownAnswer(rr dns.RR, answers []dns.RR) bool {
	own := dns.Copy(rr)
	own.Header().Class &^= cacheFlush
	return slices.ContainsFunc(answers, func(answer dns.RR) bool {
		return answer.Header().Ttl >= own.Header().Ttl/2 && dns.IsDuplicate(own, answer)
	})
}

// findConflict looks for a TXT record with our instance name and a different ID, and
// returns that ID, possibly "". Comparing IDs excludes our own records from a second
// interface or an mDNS reflector.
func (z *zone) findConflict(rrs []dns.RR) (id string, found bool) {
	for _, rr := range rrs {
		txt, ok := rr.(*dns.TXT)
		if ok && txt.Hdr.Ttl > 0 && strings.EqualFold(txt.Hdr.Name, z.instance) {
			if id := parseTXT(txt.Txt)["id"]; id != z.id {
				return id, true
			}
		}
	}
	return "", false
}
