package locate

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/discovery"
	"hearth/internal/connect/pairing"
)

// newRelay returns a proven relay whose ID repeats the digit n.
func newRelay(n int, name string) relay {
	return relay{id: strings.Repeat(fmt.Sprint(n), 64), name: name, addrs: []string{fmt.Sprintf("192.0.2.%d:1", n), fmt.Sprintf("[2001:db8::%d]:1", n)}}
}

func TestResolve(t *testing.T) {
	const digits = "1234-5678"
	home := newRelay(1, "Home")
	code, _ := pairing.NewCode(home.id)
	long := code.String()
	chosen := func(r relay) string { return discovery.HostName(r.id) + ":2451" }

	other := newRelay(2, "Other\x1b")
	own := newRelay(3, "Own")
	idle := newRelay(4, "Idle")
	spare := newRelay(5, "Spare")
	blocked := relay{id: home.id, err: errors.New("blocked")}
	copied := home
	copied.hasCopy = true
	copied.addrs = slices.Concat([]string{"192.0.2.9:1", "[2001:db8::9]:1"}, home.addrs)

	for name, c := range map[string]struct {
		code, address string
		network       []relay
		exchanges     int
		want          string // part of the error
	}{
		"digits":               {digits, "", []relay{own, other, idle, home}, 3, "<nil>"},
		"digits, chosen":       {digits, chosen(home), []relay{other, home}, 1, "<nil>"},
		"digits, other chosen": {digits, chosen(other), []relay{other, home}, 1, `code is wrong for the relay "Other\x1b" at 192.0.2.2:1`},
		"digits, chosen gone":  {digits, chosen(home), []relay{other}, 0, "not announced"},
		"digits, address":      {digits, "192.0.2.1:1", nil, 1, "<nil>"},
		"digits, copy":         {digits, "", []relay{copied}, 2, "<nil>"},
		"digits, typo":         {"1234-5679", "", []relay{own, home}, 1, `code is wrong for the relay "Home"`},
		"digits, no offer":     {digits, "", []relay{idle}, 1, `"Idle" at 192.0.2.4:1 answered: expired; if you mean another relay`},
		"digits, no relay":     {digits, "", []relay{own}, 0, "cannot find the relay"},
		"digits, firewall":     {digits, "", []relay{other, blocked}, 1, "may be for another relay: blocked"},
		"digits, five relays":  {digits, "", []relay{other, idle, spare, copied}, 0, `give the address of your relay, or enter the long code; found the relay "Other`},
		"digits, own":          {"0000-0000", "", []relay{own, home}, 0, "own relay"},
		"long":                 {long, "", []relay{other, home}, 0, "<nil>"},
		"long, chosen":         {long, chosen(home), []relay{other, home}, 0, "<nil>"},
		"long, other chosen":   {long, chosen(other), []relay{other, home}, 0, `code is wrong for the relay "Other`},
		"long, typo":           {"Z" + long[1:], "", []relay{own, home}, 0, `code is wrong for the relay "Home" at 192.0.2.1:1: check`},
		"long, typo, chosen":   {long[:15] + "Z" + long[16:], chosen(home), []relay{home}, 0, `code is wrong for the relay "Home"`},
		"long, firewall":       {long, "", []relay{other, blocked}, 0, "cannot find the relay for this code: blocked"},
		"long, no relay":       {long, "", nil, 0, "cannot find the relay"},
	} {
		exchanges := 0
		f := finder{
			own: OwnRelay{ID: own.id, HasShortCode: func(short pairing.ShortCode) bool { return short.String() == "0000-0000" }},
			scan: func(prefix string) []relay {
				return slices.DeleteFunc(slices.Clone(c.network), func(r relay) bool { return !strings.HasPrefix(r.id, prefix) })
			},
			fetch: func(addr, _ string, short pairing.ShortCode) (pairing.Code, error) {
				exchanges++
				switch {
				case addr == idle.addrs[0]:
					return pairing.Code{}, &pairing.RefusedError{Message: "expired"}
				case addr == home.addrs[0] && short.String() == digits:
					return code, nil
				}
				return pairing.Code{}, pairing.ErrWrongCode
			},
		}

		target, err := f.resolve(c.code, c.address)
		if exchanges != c.exchanges || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %d exchanges, error %v; want %d and %q", name, exchanges, err, c.exchanges, c.want)
		}
		if err == nil && (target.Code != code || !slices.Equal(target.addrs, home.addrs[:1])) {
			t.Errorf("%s: target %v", name, target)
		}
	}
}

func TestAnnouncedPrefix(t *testing.T) {
	for addr, want := range map[string]string{
		"Hearth-0123ABCD.local:1": "0123abcd", "hearth-basement.local:1": "", "nas-0123abcd.local:1": "", "hearth-0123abcd.lan:1": "", "": "",
	} {
		if got := announcedPrefix(addr); got != want {
			t.Errorf("%q: got %q, want %q", addr, got, want)
		}
	}
}

func TestUnescapeLabel(t *testing.T) {
	for label, want := range map[string]string{`K\195\188che\ 2\.0`: "Küche 2.0", "": "", strings.Repeat("a", 300): ""} {
		if got := unescapeLabel(label); got != want {
			t.Errorf("%q: got %q, want %q", label, got, want)
		}
	}
}
