package escape

import (
	"encoding/json"
	"encoding/xml"
	"net/url"
	"strings"
	"testing"
	"unicode"

	"hearth/internal/base/escape/escapetest"
)

var samples = escapetest.Strings(1000)

func TestExamples(t *testing.T) {
	const harmless = "restless\u00a0door 👩\u200d🚒 C:\\Küche"
	for _, c := range []struct{ got, want string }{
		{URLComponent("R&D + 50%/"), "R%26D%20%2B%2050%25%2F"},
		{URLPathAndQuery("/küche/a%2Fb?t[]=50% a+b&c=#\xff"), "/k%C3%BCche/a%2Fb?t[]=50%25%20a+b&c=%23%FF"},
		{TerminalLine(harmless), harmless},
		{TerminalLine("\x1b[2J\n\t\x7f\u009b\u202e\x9b"), `\u001b[2J\n\t\u007f\u009b\u202e` + "\ufffd"},
		{TerminalText("a\r\n\tb"), "a\\r\n\tb"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestURLRoundTrip(t *testing.T) {
	for _, s := range samples {
		u, err := url.Parse("http://example.com/" + URLComponent(s) + "?v=" + URLComponent(s))
		if err != nil || u.Path != "/"+s || strings.Count(u.EscapedPath(), "/") != 1 || u.Query().Get("v") != s {
			t.Fatalf("%q became %v, %v", s, u, err)
		}
		// One invalid character would make net/url decode the %2F.
		target := "/%2F" + URLPathAndQuery(s)
		if u, err := url.Parse("http://example.com" + target); err != nil || u.RequestURI() != target {
			t.Fatalf("%q is sent as %v, %v", target, u, err)
		}
	}
}

func TestJSONAndTerminalRoundTrip(t *testing.T) {
	quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`)
	for _, s := range samples {
		for _, text := range []string{string(TerminalJSON([]byte(JSONString(s)))), TerminalLine(quote.Replace(s))} {
			var got string
			if err := json.Unmarshal([]byte(`"`+text+`"`), &got); err != nil || got != s || strings.ContainsFunc(text, unicode.IsControl) {
				t.Fatalf("%q became %q and reads as %q, %v", s, text, got, err)
			}
		}
	}
}

func TestNotificationRoundTrip(t *testing.T) {
	plain := func(_ *testing.T, s string) string { return s }
	for goos, read := range map[string]struct {
		title, body func(*testing.T, string) string
	}{
		"windows": {readMarkup, readMarkup}, "linux": {plain, readMarkup}, "darwin": {plain, plain},
	} {
		for _, s := range samples {
			title, body := Notification(goos, s, s)
			if read.title(t, title) != TerminalLine(s) || read.body(t, body) != TerminalText(s) {
				t.Fatalf("%s: %q became %q and %q", goos, s, title, body)
			}
		}
	}
}

func readMarkup(t *testing.T, s string) (text string) {
	if err := xml.Unmarshal([]byte("<p>"+s+"</p>"), &text); err != nil {
		t.Fatalf("%q: %v", s, err)
	}
	return text
}
