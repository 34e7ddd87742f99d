package phones

import (
	"bufio"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
)

func FuzzParseMtime(f *testing.F) {
	for _, seed := range []string{"1707733564", "1707733564.250000", "-86400", "1m2", "1e9", "9223372037", "1."} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := parseMtime(text)
		if got.IsZero() {
			return
		}

		var seconds float64
		_, err := fmt.Sscanf(text+"\n", "%f\n", &seconds)
		if off := float64(got.UnixMicro())/1e6 - seconds; err != nil || off < -1e-3 || off > 1e-3 {
			t.Errorf("parseMtime(%q) = %v", text, got)
		}
	})
}

func FuzzParseDestination(f *testing.F) {
	for _, seed := range []string{"/a b", "http://NAS:2452/a%2Fb", "//other/a", "nas:/a", "/a#b", "/5%", "http://u:p@nas/é"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if path, err := parseDestination(text, "nas:2452"); err == nil && !strings.HasPrefix(path, "/") {
			t.Errorf("parseDestination(%q) = %q", text, path)
		}

		want := "/photos/" + text
		if path, err := parseDestination("http://nas:2452"+encodePath(want), "nas:2452"); err != nil || path != want {
			t.Errorf("the href of %q leads to %q, %v", want, path, err)
		}
	})
}

func FuzzPrecondition(f *testing.F) {
	const etag = `"5-1f-2e"`
	for _, seed := range []string{"*", etag, "5-1f-2e", "W/" + etag, `"a", ` + etag, "JoplinIgnore-1", ",", `""`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, list string) {
		match, err := precondition(http.Header{"If-Match": {list}})
		check(t, err)
		named := strings.Contains(list, "*") || strings.Contains(list, "5-1f-2e")
		if list != "" && (match("") || match(etag) && !named) {
			t.Errorf("If-Match: %q allows a file that it does not name", list)
		}

		noneMatch, err := precondition(http.Header{"If-None-Match": {list, etag}})
		check(t, err)
		if !noneMatch("") || noneMatch(etag) {
			t.Errorf("If-None-Match: %q, %s is wrong", list, etag)
		}
	})
}

func FuzzMultistatus(f *testing.F) {
	for _, seed := range []string{"a.jpg", "</D:href>&amp;", "]]>\r\n", "\x00\xff\uffff", "%2F+ "} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, name string) {
		var body strings.Builder
		writeMultistatus(bufio.NewWriter(&body), "/", resource{IsDir: true}, []resource{{foldersync.Info{Name: name}, name}})

		resources := parseMultistatus(t, body.String())
		if path, err := url.PathUnescape(resources[1].Href); err != nil || path != "/"+name || len(resources) != 2 {
			t.Errorf("%q is listed as %+v", name, resources)
		}
	})
}
