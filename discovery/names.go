package discovery

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/miekg/dns"

	"hearth/internal/base/escape"
)

// maxLabelLen is the DNS label limit (RFC 1035, section 2.3.4). An instance name is one
// label.
const maxLabelLen = 63

// hostIDLen is the number of ID characters in a host name. 32 bits of a hash are enough
// for a home network.
const hostIDLen = 8

// HostName returns the announced host name for a service ID, without the trailing dot. It
// returns "" if id is too short to be unique.
func HostName(id string) string {
	letters := nonAlphanumeric().ReplaceAllString(strings.ToLower(id), "")
	if len(letters) < hostIDLen {
		return ""
	}
	return "hearth-" + letters[:hostIDLen] + ".local"
}

// instanceName joins a label of at most maxLabelLen bytes and a service type. The result
// is escaped like names parsed by package dns, so that they can be compared.
func instanceName(label, typ string) string {
	wire := append([]byte{byte(len(label))}, label...)
	for _, part := range dns.SplitDomainName(typ) {
		wire = append(wire, byte(len(part)))
		wire = append(wire, part...)
	}
	name, _, _ := dns.UnpackDomainName(append(wire, 0), 0) // well-formed by construction
	return name
}

// instanceLabel extracts the display name from name. ok is false if name is not an
// instance of typ.
func instanceLabel(name, typ string) (label string, ok bool) {
	end, last := dns.NextLabel(name, 0)
	if last || !strings.EqualFold(name[end:], typ) {
		return "", false
	}
	label = sanitize(unescape(name[:end-1]), maxLabelLen)
	return label, label != ""
}

// unescape decodes \X and \DDD escapes (RFC 1035, section 5.1).
func unescape(s string) string {
	if !strings.Contains(s, `\`) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] != '\\' || i+1 == len(s):
			b.WriteByte(s[i])
		case i+3 < len(s) && isDigit(s[i+1]) && isDigit(s[i+2]) && isDigit(s[i+3]):
			b.WriteByte((s[i+1]-'0')*100 + (s[i+2]-'0')*10 + s[i+3] - '0')
			i += 3
		default:
			i++
			b.WriteByte(s[i])
		}
	}
	return b.String()
}

func isDigit(b byte) bool { return '0' <= b && b <= '9' }

// sanitize returns s as trimmed, printable UTF-8 of at most limit bytes.
func sanitize(s string, limit int) string {
	var before rune
	s = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Zs, r) { // such as the ideographic space
			r = ' '
		}
		if !escape.IsVisible(before, r) {
			return -1
		}

		before = r
		return r
	}, strings.ToValidUTF8(s, ""))
	s = strings.TrimSpace(s)
	for len(s) > limit {
		_, last := utf8.DecodeLastRuneInString(s)
		s = s[:len(s)-last]
	}
	return strings.TrimSpace(s)
}

// parseTXT parses the escaped strings of a TXT record (RFC 6763, section 6.4).
func parseTXT(txt []string) map[string]string {
	const limit = 64 // bounds hostile input
	m := make(map[string]string)
	for _, s := range txt {
		key, value, _ := strings.Cut(unescape(s), "=")
		key = strings.ToLower(sanitize(key, maxLabelLen))
		if _, duplicate := m[key]; key == "" || duplicate || len(m) == limit {
			continue
		}
		m[key] = strings.ToValidUTF8(value, "")
	}
	return m
}
