package actions

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/escape/escapetest"
)

// echo is a request as the receiver saw it.
type echo struct{ target, body string }

// newSender returns a function that sends a webhook for an event with the field x.
func newSender(t *testing.T) func(x any, target, mediaType string, body any) (echo, error) {
	received := make(chan echo, 1)
	p, origin := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		received <- echo{r.RequestURI, string(body)}
		fmt.Fprint(w, r.RequestURI, " ", string(body))
	})
	p.settings.Secrets = map[string]string{
		"plain": `hunter2+ &"`, "path": "hunter2/kü che/a%2Fb?k=1", "fields": "k=hunter2&u=1", "encoded": "hunter2%2B%3D",
	}
	return func(x any, target, mediaType string, body any) (echo, error) {
		event, _ := json.Marshal(map[string]any{"type": "t", "x": x})
		params, _ := json.Marshal(map[string]any{"url": " " + origin + target, "headers": map[string]any{"content-type": mediaType}, "body": body})
		output, err := p.try(new(p.newRun(string(event))), "webhook", string(params))
		if err != nil {
			return echo{}, err
		}
		if strings.Contains(output, "hunter2") {
			t.Errorf("output contains a secret: %s", output)
		}
		return <-received, nil
	}
}

func TestURLEncoding(t *testing.T) {
	send := newSender(t)
	for target, want := range map[string]string{
		"/küche/{{event.x}}":                  "/k%C3%BCche/a%2F..%2F..%2Fb",
		"?t=Door {{event.x}} opened":          "/?t=Door%20a%2F..%2F..%2Fb%20opened",
		"/say?text=door is open":              "/say?text=door%20is%20open",
		"/hook \n":                            "/hook",
		"/a%2Fb/50%?q=a+b%20c":                "/a%2Fb/50%25?q=a+b%20c",
		"/%2{{event.x}}":                      "/%252a%2F..%2F..%2Fb",
		"/?k={{secret.plain}}":                "/?k=hunter2%2B%20%26%22",
		"/?k={{secret.encoded}}":              "/?k=hunter2%2B%3D",
		"/?a=1&{{secret.fields}}":             "/?a=1&k=hunter2&u=1",
		"/{{secret.path}}&b={{secret.plain}}": "/hunter2/k%C3%BC%20che/a%2Fb?k=1&b=hunter2%2B%20%26%22",
	} {
		if got, err := send("a/../../b", target, textType, ""); err != nil || got.target != want {
			t.Errorf("%q: got %q, %v, want %q", target, got.target, err, want)
		}
	}
	for _, target := range []string{"/{{event.x}}", "/ü/.{{event.x}}/b", "/%2e{{event.x}}"} {
		_, err := send(".", target, textType, "")
		wantFailure(t, err, invalidParams, true)
	}
}

func TestBodyEncoding(t *testing.T) {
	const xmlType = "application/xml"
	send := newSender(t)
	for _, c := range []struct {
		mediaType string
		body, x   any
		want      string
	}{
		{jsonType, `{"t": "{{event.x}}"}`, "disk \"a\"\n2", `{"t": "disk \"a\"\n2"}`},
		{"Application/LD+JSON ; charset=utf-8", `["\"{{event.x}}\\",{{event.x}}]`, `"`, `["\"\"\\","\""]`},
		{jsonType, `["\{{event.x}}"]`, `","`, `["\\\",\""]`},
		{jsonType, `["{{event.x}}",{{event.x}}]`, []string{"a"}, `["[\"a\"]",["a"]]`},
		{jsonType, `["{{event.x}}",{{event.x}}]`, nil, `["",null]`},
		{jsonType, `{"c":{{event.x}}}`, 21.5, `{"c":21.5}`},
		{jsonType, `{"c":{{event.x}}}`, "21.5", `{"c":21.5}`},
		{jsonType, `{"c":{{event.x}}}`, `1,"d":2`, `{"c":"1,\"d\":2"}`},
		{jsonType, `{"c":1{{event.x ? ',"d":2' : ''}}}`, true, `{"c":1,"d":2}`},
		{jsonType, `{"c":1{{event.x ? ',"d":2' : ''}}}`, false, `{"c":1}`},
		{jsonType, `{"c": {{event.x ? 'on' : 'off'}}}`, true, `{"c": "on"}`},
		{jsonType, `[{{has(event.x) ? event.x : '0'}}]`, "1,2", `["1,2"]`},
		{jsonType, `["{{secret.plain}}"]`, nil, `["hunter2+ &\""]`},
		{jsonType, `{{event.x}}`, `{"a":1}`, `{"a":1}`},
		{formType, `m={{event.x}}`, "R&D + 50%", "m=R%26D%20%2B%2050%25"},
		{formType, `{{secret.fields}}&p={{secret.plain}}`, nil, "k=hunter2&u=1&p=hunter2%2B%20%26%22"},
		{formType, `a=1{{event.x ? '&b=2' : ''}}`, true, "a=1&b=2"},
		{formType, "{{event.x}}\n", "a=1&b=2", "a=1&b=2\n"},
		{formType, map[string]any{"a b": "{{event.x}}", "l": []int{1, 2}, "o": map[string]int{"n": 1}}, "&", "a+b=%26&l=1&l=2&o=%7B%22n%22%3A1%7D"},
		{"text/xml; charset=utf-8", `<t>{{event.x}}</t>`, "Salt & Pepper <live>", `<t>Salt &amp; Pepper &lt;live&gt;</t>`},
		{"application/soap+xml", `<t a="{{event.x}}" k='{{secret.plain}}'/>`, "12\"\n\x01'", "<t a=\"12&#34;&#xA;\ufffd&#39;\" k='hunter2+ &amp;&#34;'/>"},
		{xmlType, `<t>{{event.x ? '<on/>' : ''}}</t>`, true, `<t><on/></t>`},
		{xmlType, `<t><![CDATA[{{event.x}}]]>{{event.x}}</t>`, "R&D", `<t><![CDATA[R&D]]>R&amp;D</t>`},
		{xmlType, `<t><![CDATA[{{event.x}}]]></t>`, "]]><u/>", `<t><![CDATA[]]>]]&gt;&lt;u/&gt;<![CDATA[]]></t>`},
		{xmlType, `{{event.x}}`, `<t/>`, `<t/>`},
		{textType, `m="{{event.x}}"`, `"&`, `m=""&"`},
	} {
		if got, err := send(c.x, "/", c.mediaType, c.body); err != nil || got.body != c.want {
			t.Errorf("%v with %v: got %q, %v, want %q", c.body, c.x, got.body, err, c.want)
		}
	}
}

// A receiver reads back any string from the path, the query and each kind of body.
func TestWebhookRoundTrip(t *testing.T) {
	send := newSender(t)
	for _, s := range escapetest.Strings(30) {
		want := url.Values{"v": {s}}
		object := map[string]any{"v": []string{"{{event.x}}"}}
		for mediaType, bodies := range map[string][]any{jsonType: {`{"v":["{{event.x}}"]}`, object}, formType: {"v={{event.x}}", object}} {
			for _, body := range bodies {
				got, err := send(s, "/ü/{{event.x}}?v={{event.x}}", mediaType, body)
				if err != nil {
					t.Fatalf("%q: %v", s, err)
				}
				u, err := url.Parse(got.target)
				if err != nil || u.Path != "/ü/"+s || strings.Count(got.target, "/") != 2 || !cmp.Equal(u.Query(), want) {
					t.Fatalf("%q: target %q, %v", s, got.target, err)
				}
				var fields url.Values
				if mediaType == jsonType {
					err = json.Unmarshal([]byte(got.body), &fields)
				} else {
					fields, err = url.ParseQuery(got.body)
				}
				if err != nil || !cmp.Equal(fields, want) {
					t.Fatalf("%q: body %q, %v", s, got.body, err)
				}
			}
		}
	}
}
