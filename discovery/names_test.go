package discovery

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"
	"pgregory.net/rapid"
)

// Any display name survives encoding without visible escapes.
func TestInstanceNameRoundTrip(t *testing.T) {
	const typ = testType + "." + domain
	rapid.Check(t, func(t *rapid.T) {
		label := sanitize(rapid.String().Draw(t, "label"), maxLabelLen)
		if label == "" {
			t.Skip("empty label")
		}
		name := instanceName(label, typ)
		sent := &dns.Msg{Answer: []dns.RR{&dns.PTR{Hdr: dns.RR_Header{Name: typ, Rrtype: dns.TypePTR, Class: dns.ClassINET}, Ptr: name}}}
		got := roundTrip(t, sent).Answer[0].(*dns.PTR).Ptr
		if got != name {
			t.Fatalf("sent %q, received %q", name, got)
		}
		if back, ok := instanceLabel(got, typ); !ok || back != label {
			t.Fatalf("%q became %q (%v)", label, back, ok)
		}
	})
}

func TestTXTRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		key := rapid.StringMatching(`[a-z]{1,9}`).Draw(t, "key")
		value := rapid.StringN(0, 50, 200).Draw(t, "value")
		txt := &dns.TXT{Hdr: dns.RR_Header{Name: domain, Rrtype: dns.TypeTXT, Class: dns.ClassINET}, Txt: escapeTXT([]string{key + "=" + value})}
		got := parseTXT(roundTrip(t, &dns.Msg{Answer: []dns.RR{txt}}).Answer[0].(*dns.TXT).Txt)
		if d := cmp.Diff(map[string]string{key: strings.ToValidUTF8(value, "")}, got); d != "" {
			t.Fatal(d)
		}
	})
}

func roundTrip(t interface{ Fatal(...any) }, m *dns.Msg) *dns.Msg {
	b, err := m.Pack()
	if err != nil {
		t.Fatal(err)
	}
	got := new(dns.Msg)
	if err := got.Unpack(b); err != nil {
		t.Fatal(err)
	}
	return got
}

// sanitize returns a printable, valid label and is idempotent.
func TestSanitize(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := string(rapid.SliceOf(rapid.Byte()).Draw(t, "bytes"))
		got := sanitize(s, maxLabelLen)
		if !utf8.ValidString(got) || len(got) > maxLabelLen || strings.ContainsFunc(got, unicode.IsControl) || got != sanitize(got, maxLabelLen) {
			t.Fatalf("%q became %q", s, got)
		}
	})
}

func TestSanitizeKeepsScripts(t *testing.T) {
	for name, want := range map[string]string{
		"خانه\u200cها":          "خانه\u200cها",
		"山田\u3000家":             "山田 家",
		"a\u200db\u202eя\u200f": "abя",
	} {
		if got := sanitize(name, maxLabelLen); got != want {
			t.Errorf("%q became %q, want %q", name, got, want)
		}
	}
}

// An instance name is exactly one label followed by the type.
func TestInstanceLabel(t *testing.T) {
	const typ = "_efema._tcp.local."
	for name, want := range map[string]string{
		`My\ Relay._efema._tcp.local.`:        "My Relay",
		`My\ Relay._EFEMA._tcp.Local.`:        "My Relay",
		`a\.b\\c\"d._efema._tcp.local.`:       `a.b\c"d`,
		`K\195\164the._efema._tcp.local.`:     "Käthe",
		`bad\255\007bytes._efema._tcp.local.`: "badbytes",
		`two.labels._efema._tcp.local.`:       "",
		`other._http._tcp.local.`:             "",
		`\007._efema._tcp.local.`:             "",
		typ:                                   "",
		".":                                   "",
		"":                                    "",
	} {
		if got, ok := instanceLabel(name, typ); got != want || ok != (want != "") {
			t.Errorf("%s: got %q, %v; want %q", name, got, ok, want)
		}
	}
}
