package actions

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

const token = `hunter2/"ü`

// newReceiver starts a loopback server and returns a fixture that may call it.
func newReceiver(t *testing.T, handle http.HandlerFunc) (p *fixture, url string) {
	t.Helper()
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	return newFixture(t, Settings{
		Webhooks: []string{server.Listener.Addr().String()}, Secrets: map[string]string{"token": token},
	}), server.URL
}

// A webhook sends its evaluated URL, headers and body, with a stable idempotency key.
func TestWebhook(t *testing.T) {
	var got []string
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got = append(got, fmt.Sprintf("%s %s %s %s %s", r.Method, r.URL.RequestURI(), r.Header.Get("Content-Type"), r.Header.Get("Title"), body))
		if r.Header.Get("Idempotency-Key") != "fir_1" || r.Header.Get("User-Agent") != "Hearth/v1.2.3" {
			t.Errorf("unexpected headers %v", r.Header)
		}
		fmt.Fprint(w, `{ "id": 7 }`)
	})
	run := p.newRun(`{"type":"error","level":1,"text":"a/../b?&c\nd"}`, `{"type":"error","level":2.5,"text":"x"}`)
	for _, params := range []string{
		`"headers":{"title":"{{events[0].text}}"},"body":{"sum":"{{events.map(e, e.level)}}","what":["{{type}} in {{stream}}",{"a":null}]}`,
		`"method":"PUT","body":"{{scope.service}}: {{event}}{{null}}"`,
		`"method":"GET"`,
	} {
		output, err := p.try(&run, "webhook", `{"url":"`+url+`/a/{{events[0].text}}?t={{secret.token}}&l={{event.level}}",`+params+`}`)
		if err != nil || output != `{"status":200,"body":{"id":7}}` {
			t.Errorf("unexpected output %s, %v", output, err)
		}
	}
	const path = `/a/a%2F..%2Fb%3F%26c%0Ad?t=hunter2%2F%22%C3%BC&l=2.5 `
	want := []string{
		"POST " + path + `application/json a/../b?&c d {"sum":[1,2.5],"what":["error in home",{"a":null}]}`,
		"PUT " + path + `text/plain; charset=utf-8  auth: {"level":2.5,"text":"x","type":"error"}`,
		"GET " + path + "  ",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	got = nil
	if _, err := p.try(&run, "webhook", `{"url":"`+url+`"}`); err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{`{"run":{"id":"fir_1","stream_id":"home",`, `"rule":"errors","scope":{"service":"auth"},"events":[{"seq":1,`, `"event":{"type":"error","level":1,`} {
		if !strings.Contains(got[0], part) {
			t.Errorf("%s is missing from %s", part, got[0])
		}
	}
}

// The response determines whether and when an attempt is retried.
func TestWebhookResponses(t *testing.T) {
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) {
		var status int
		fmt.Sscanf(r.URL.Path, "/%d", &status)
		w.Header().Set("Retry-After", "90")
		w.Header().Set("Location", "https://example.org/"+r.URL.Query().Get("t"))
		w.WriteHeader(status)
		fmt.Fprintf(w, "no\x1b[2J,\n %s", r.URL.Query().Get("t"))
	})
	run := p.newRun(`{"type":"error"}`)
	for status, permanent := range map[int]bool{
		301: true, 308: true, 400: true, 401: true, 404: true, 410: true, 409: false, 202: true,
		408: false, 425: false, 429: false, 500: false, 503: false, 501: true,
	} {
		_, err := p.try(&run, "webhook", fmt.Sprintf(`{"url":"%s/%d?t={{secret.token}}","retry_on":[409],"fail_on":[202,501]}`, url, status))
		f := wantFailure(t, err, fmt.Sprintf("http_%d", status), permanent)
		if after := 90 * time.Second; !permanent && f.After != after || permanent && f.After != 0 {
			t.Errorf("status %d: unexpected retry delay %v", status, f.After)
		}
		if text := f.Error(); strings.Contains(text, "hunter2") || !strings.HasSuffix(text, ": no, •••") {
			t.Errorf("status %d: got %q, want a redacted excerpt", status, text)
		}
	}
	now := time.Now()
	for text, want := range map[string]time.Duration{
		"": 0, "soon": 0, "-1": 0, "7": 7 * time.Second, "99999999": maxRetryAfter, now.Add(-time.Hour).UTC().Format(http.TimeFormat): 0,
		now.Add(time.Hour).UTC().Format(http.TimeFormat): time.Hour,
	} {
		if got := retryAfter(text, now.Truncate(time.Second)); got != want {
			t.Errorf("retryAfter(%q) = %v, want %v", text, got, want)
		}
	}
}

// A long response is truncated without leaking part of a secret, wherever the cut falls.
func TestLongResponses(t *testing.T) {
	length := 0
	p, url := newReceiver(t, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, strings.Repeat(`"`, length), strings.Repeat(token, 10_000))
	})
	run := p.newRun(`{"type":"error"}`)
	for length = range len(token) + 1 {
		output, err := p.try(&run, "webhook", `{"url":"`+url+`"}`)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(output, "h") || !strings.HasSuffix(output, `…"}`) {
			t.Errorf("offset %d: unexpected output …%s", length, output[len(output)-50:])
		}
	}
}

// Private addresses are blocked under any name, unless the settings allow them.
func TestPrivateAddressesAreBlocked(t *testing.T) {
	p, url := newReceiver(t, func(http.ResponseWriter, *http.Request) {})
	run := p.newRun(`{"type":"error"}`)
	named := strings.Replace(url, "127.0.0.1", "localhost", 1)
	if _, err := p.try(&run, "webhook", `{"url":"`+named+`"}`); err != nil {
		t.Errorf("allowed address under another name: %v", err)
	}
	allowed := p.settings
	p.settings.Webhooks = nil
	_, err := p.try(&run, "webhook", `{"url":"`+named+`"}`)
	if f := wantFailure(t, err, "address_refused", true); !strings.Contains(f.Error(), "allow localhost:") {
		t.Error(f)
	}
	p.settings = allowed
	p.settings.Webhooks = []string{strings.ToUpper(strings.TrimPrefix(named, "http://"))}
	if _, err := p.try(&run, "webhook", `{"url":"`+named+`"}`); err != nil {
		t.Errorf("allowed name: %v", err)
	}

	for _, text := range []string{
		"127.0.0.1", "127.9.9.9", "::1", "0.0.0.0", "::", "10.0.0.1", "172.16.0.1", "192.168.1.1", "169.254.169.254", "100.64.0.1", "224.0.0.1",
		"255.255.255.255", "240.0.0.1", "198.18.0.1", "fe80::1%eth0", "fc00::1", "fec0::1", "ff02::1", "::ffff:127.0.0.1", "::ffff:10.0.0.1",
		"::127.0.0.1", "::ffff:0:127.0.0.1", "64:ff9b::7f00:1", "64:ff9b::192.168.1.1", "64:ff9b:1::808:808", "2002:7f00:1::", "2001:0:1::1",
	} {
		if isPublic(netip.MustParseAddr(text)) {
			t.Errorf("isPublic(%s) = true, want false", text)
		}
	}
	for _, text := range []string{"8.8.8.8", "::ffff:8.8.8.8", "2606:4700::1111", "64:ff9b::808:808", "172.32.0.1"} {
		if !isPublic(netip.MustParseAddr(text)) {
			t.Errorf("isPublic(%s) = false, want true", text)
		}
	}
}

// A dropped connection or a missing response is a transient failure.
func TestNoResponse(t *testing.T) {
	silent := make(chan struct{})
	p, url := newReceiver(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/silent" {
			_, _ = io.Copy(io.Discard, r.Body) // otherwise the server does not notice the disconnect
			close(silent)
			<-r.Context().Done()
		}
		panic(http.ErrAbortHandler)
	})
	run := p.newRun(`{"type":"error"}`)
	_, err := p.try(&run, "webhook", `{"url":"`+url+`"}`)
	wantFailure(t, err, "unreachable", false)

	ctx, cancel := contextUntil(t, silent)
	defer cancel()
	_, err = p.tryUntil(ctx, &run, "webhook", `{"url":"`+url+`/silent"}`)
	wantFailure(t, err, "unreachable", false)

	_, err = p.try(&run, "webhook", `{"url":"`+url+`/{{event.missing}}"}`)
	if f := wantFailure(t, err, invalidParams, true); f.Error() != `the action's url uses the field "missing", which does not exist` {
		t.Error(f)
	}
}

// A 2xx status is a success even if the body breaks off, also within a secret.
func TestCutResponseSucceeds(t *testing.T) {
	for _, body := range []string{"", strings.Repeat("done ", 10) + token[:6]} {
		p, url := newReceiver(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "1000")
			fmt.Fprint(w, body)
		})
		output, err := p.try(new(p.newRun(`{"type":"t"}`)), "webhook", `{"url":"`+url+`"}`)
		if err != nil || !strings.HasPrefix(output, `{"status":200,"body":"`+body[:len(body)/3]) || !strings.HasSuffix(output, `…"}`) || strings.Contains(output, "h") {
			t.Errorf("%q: got %s, %v", body, output, err)
		}
	}
}
