package locate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"hearth/discovery"
	"hearth/internal/base/escape"
	"hearth/internal/connect/pairing"
)

const (
	// pairSearches is the number of searches before pairing fails. Multicast is lossy on Wi-Fi.
	pairSearches = 3

	// maxExchanges limits the servers that get a guess at one short code.
	maxExchanges = 4
)

var (
	errOwnRelay = errors.New("this code is for this computer's own relay: enter it on the other computer")
	errNoRelay  = errors.New("no other computer announces a relay on this network")
)

// OwnRelay describes a relay that runs in the caller's process. The zero value means none.
type OwnRelay struct {
	ID           string
	HasShortCode func(pairing.ShortCode) bool
}

// Resolve finds the relay that issued a code of either form, and exchanges a short code for the
// long one. It refuses a code of own.
//
// The address is as for [ParseAddress]. If it is empty, Resolve searches the local network. If it
// is a relay's announced host name, Resolve searches for that relay only, because not every
// system resolves .local names.
func Resolve(ctx context.Context, code, address string, own OwnRelay) (Target, error) {
	f := finder{
		own:  own,
		scan: func(prefix string) []relay { return scan(ctx, prefix, []browser{browseZeroconf, browseDiscovery}) },
		fetch: func(addr, id string, short pairing.ShortCode) (pairing.Code, error) {
			return pairing.Fetch(ctx, addr, id, short)
		},
	}
	target, err := f.resolve(code, address)
	if err != nil && ctx.Err() != nil {
		return Target{}, ctx.Err()
	}
	return target, err
}

// A finder resolves one code.
type finder struct {
	own   OwnRelay
	scan  func(prefix string) []relay
	fetch func(addr, id string, short pairing.ShortCode) (pairing.Code, error)
}

func (f finder) resolve(text, address string) (Target, error) {
	if err := pairing.CheckCode(text); err != nil {
		return Target{}, err
	}
	addr, err := ParseAddress(address)
	if err != nil {
		return Target{}, err
	}
	chosen := announcedPrefix(addr)
	if chosen != "" {
		addr = ""
	}
	if chosen != "" && strings.HasPrefix(f.own.ID, chosen) {
		return Target{}, errors.New("the chosen relay is this computer's own relay: choose another one")
	}

	if short, ok := pairing.ParseShortCode(text); ok {
		return f.resolveShort(short, addr, chosen)
	}
	code, err := pairing.ParseCode(text)
	if err != nil {
		return Target{}, err
	}
	return f.resolveLong(code, addr, chosen)
}

// announcedPrefix returns the start of the relay ID if addr has a relay's announced host name, or "".
func announcedPrefix(addr string) string {
	host, _, _ := net.SplitHostPort(strings.ToLower(addr)) // empty on error
	label, _, _ := strings.Cut(host, ".")
	_, prefix, _ := strings.Cut(label, "-")
	isHex := strings.Trim(prefix, "0123456789abcdef") == ""
	if !isHex || discovery.HostName(prefix) != host {
		return ""
	}
	return prefix
}

// resolveLong uses addr, or else searches for the chosen ID prefix or the code's.
func (f finder) resolveLong(code pairing.Code, addr, chosen string) (Target, error) {
	if code.Matches(f.own.ID) {
		return Target{}, errOwnRelay
	}
	if addr != "" {
		return Target{code, []string{addr}}, nil
	}

	relays := f.find(cmp.Or(chosen, code.Pin()))
	if len(relays) == 0 && chosen == "" {
		relays = f.scanOthers("") // the code may have a typo
	}

	var names []string
	for _, r := range relays {
		matches := code.Matches(r.id)
		switch {
		case matches && r.proven():
			return Target{code, r.computers()}, nil
		case matches:
			return Target{}, fmt.Errorf("%w for this code: %w", ErrNotFound, r.err)
		case r.proven():
			names = append(names, r.String())
		}
	}
	if len(names) == 0 {
		return Target{}, notFound(relays, chosen)
	}
	return Target{}, wrongCode(names, chosen == "")
}

// resolveShort asks the relay at addr, or else the relays with the chosen ID prefix.
func (f finder) resolveShort(short pairing.ShortCode, addr, chosen string) (Target, error) {
	if f.own.ID != "" && f.own.HasShortCode(short) {
		return Target{}, errOwnRelay
	}
	if addr != "" {
		return f.ask([]relay{{addrs: []string{addr}}}, short, false)
	}

	relays := f.find(chosen)
	if len(relays) == 0 || !relays[0].proven() {
		return Target{}, notFound(relays, chosen)
	}

	var names []string
	for _, r := range relays {
		for _, addr := range r.computers() {
			names = append(names, r.at(addr))
		}
	}
	if len(names) > maxExchanges {
		return Target{}, fmt.Errorf("too many relays to try these digits: give the address of your relay, or enter the long code; found %s", strings.Join(names, ", "))
	}
	return f.ask(relays, short, chosen == "")
}

// ask makes one exchange with each computer of the relays, until one has the digits. The error
// reports every failure, because any of the relays may be the one that the user means.
func (f finder) ask(relays []relay, short pairing.ShortCode, searched bool) (Target, error) {
	var wrong []string
	var failures []error
	for _, r := range relays {
		if !r.proven() {
			failures = append(failures, fmt.Errorf("the code may be for another relay: %w", r.err))
		}
		for _, addr := range r.computers() {
			code, err := f.fetch(addr, r.id, short)
			_, refused := errors.AsType[*pairing.RefusedError](err)
			switch {
			case err == nil && code.Matches(f.own.ID):
				return Target{}, errOwnRelay // a copy of it
			case err == nil:
				return Target{code, []string{addr}}, nil
			case errors.Is(err, pairing.ErrWrongCode):
				wrong = append(wrong, r.at(addr))
			case refused:
				failures = append(failures, fmt.Errorf("%s answered: %w%s", r.at(addr), err, otherRelayAdvice(searched)))
			default:
				failures = append(failures, err)
			}
		}
	}
	if len(wrong) > 0 {
		failures = slices.Insert(failures, 0, wrongCode(wrong, searched))
	}
	return Target{}, errors.Join(failures...)
}

// find repeats a scan until a relay answers, and returns the last result that is not empty.
func (f finder) find(prefix string) (relays []relay) {
	for range pairSearches {
		found := f.scanOthers(prefix)
		if len(found) == 0 {
			continue
		}
		if found[0].proven() {
			return found
		}
		relays = found
	}
	return relays
}

// scanOthers scans for relays other than this computer's.
func (f finder) scanOthers(prefix string) []relay {
	return slices.DeleteFunc(f.scan(prefix), func(r relay) bool { return r.id == f.own.ID })
}

// notFound returns the error for a search in which no relay has proved its identity.
func notFound(relays []relay, chosen string) error {
	cause := errNoRelay
	switch {
	case len(relays) > 0:
		cause = relays[0].err
	case chosen != "":
		cause = errNotAnnounced
	}
	return fmt.Errorf("%w: %w", ErrNotFound, cause)
}

// wrongCode returns the error for a code that the named relays did not issue.
func wrongCode(names []string, searched bool) error {
	advice := "check it against the newest code on the relay" + otherRelayAdvice(searched)
	return fmt.Errorf("%w for %s: %s", pairing.ErrWrongCode, strings.Join(names, " and "), advice)
}

// otherRelayAdvice ends an error after a search of the whole network, which may have missed the right relay.
func otherRelayAdvice(searched bool) string {
	if !searched {
		return ""
	}
	return "; if you mean another relay, give its address"
}

// computers returns an address for each computer that may have the relay's identity. A relay and
// its copy announce both address families, so IPv4 stands for IPv6 where there is a choice.
func (r relay) computers() []string {
	if !r.hasCopy {
		return r.addrs[:min(1, len(r.addrs))]
	}
	ipv4 := slices.DeleteFunc(slices.Clone(r.addrs), func(addr string) bool { return strings.HasPrefix(addr, "[") })
	if len(ipv4) > 1 {
		return ipv4
	}
	return r.addrs
}

// String names a proven relay in a message.
func (r relay) String() string { return r.at(r.addrs[0]) }

// at names the relay at one of its addresses. Quoting escapes the announced name.
func (r relay) at(addr string) string {
	if r.name == "" {
		return "the relay at " + addr
	}
	return fmt.Sprintf("the relay %s at %s", escape.Quote(r.name), addr)
}
