package accesstest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// The requests of common senders publish without an adapter, both plain and compressed.
func TestHookSenders(t *testing.T) {
	const (
		asJSON     = "application/json"
		asForm     = "application/x-www-form-urlencoded"
		asParts    = "multipart/form-data; boundary=b"
		alert      = `{"version":"4","status":"firing","alerts":[{"labels":{"alertname":"Disk"}}]}`
		grafana    = `{"status":"firing","orgId":1,"title":"Disk","alerts":[{"values":{"B":1.0}}]}`
		kuma       = `{"heartbeat":{"status":0},"monitor":{"name":"nas"},"msg":"down"}`
		kumaForm   = "--b\r\nContent-Disposition: form-data; name=\"data\"\r\n\r\n" + kuma + "\r\n--b--\r\n"
		push       = `{"ref":"refs/heads/main","commits":[]}`
		sonarr     = `{"eventType":"Download","series":{"title":"Moss"}}`
		attributes = `"id":"7","source":"/s","specversion":"1.0","type":"a.b"`
		cloudEvent = `{` + attributes + `,"data":{"a":1}}`
		cloudData  = `{"a":1},"cloudevent":{` + attributes + `}`
	)
	f := start(t, t.TempDir(), relay.Options{RequireKeys: true})
	for i, c := range []struct {
		name, target, contentType, body string
		headers                         []string
		typeField                       string
		wantType, wantData, wantID      string
	}{
		{"Alertmanager", "POST %s", asJSON, alert, nil, "", "Alertmanager", alert, ""},
		{"Grafana", "POST %s/", asJSON, grafana, nil, "status", "firing", grafana, ""},
		{"Grafana PUT", "PUT %s", asJSON, grafana, []string{"Authorization", "Basic YTpi"}, "status", "firing", grafana, ""},
		{"Uptime Kuma", "POST %s", asJSON, kuma, nil, "monitor.name", "nas", kuma, ""},
		{"Uptime Kuma form", "POST %s", asParts, kumaForm, nil, "", "Uptime Kuma form", fmt.Sprintf(`{"data":%q},"payload":%s`, kuma, kuma), ""},
		{"GitHub", "POST %s", asJSON, push, []string{"X-GitHub-Event", "push", "X-GitHub-Delivery", "d1"}, "", "push", push, "d1"},
		{"Sonarr", "POST %s", asJSON + "; charset=utf-8", sonarr, nil, "eventType", "Download", sonarr, ""},
		{"CloudEvent", "POST %s", "application/cloudevents+json", cloudEvent, nil, "", "a.b", cloudData, "7"},
		{"CloudEvent list", "POST %s", "application/cloudevents+json", "[" + cloudEvent + "]", nil, "", "a.b", cloudData, "7"},
		{"CloudEvent batch", "POST %s", "application/cloudevents-batch+json", "[" + cloudEvent + "," + cloudEvent + "]", nil, "", "a.b", cloudData, "7"},
		{"CloudEvent binary", "POST %s", asJSON, `{"a":1}`, []string{"ce-type", "a.b", "ce-id", "7", "ce-source", "%2Fs", "ce-specversion", "1.0"}, "", "a.b", cloudData, "7"},
		{"Shelly", "GET %s?type=button&tC=21.5", "", "", nil, "", "Shelly", `{"type":"button","tC":"21.5"}`, ""},
		{"Shelly type", "GET %s?type=button", "", "", nil, "type", "button", `{"type":"button"}`, ""},
		{"curl JSON", "POST %s", asForm, `{"a":"1+1=2&"}`, nil, "", "curl JSON", `{"a":"1+1=2&"}`, ""},
		{"curl form", "POST %s", asForm, "type=a&b=1", nil, "type", "a", `{"type":"a","b":"1"},"body":"type=a&b=1"`, ""},
		{"GitHub form", "POST %s", asForm, "payload=%7B%7D", []string{"X-GitHub-Event", "push"}, "", "push", `{"payload":"{}"},"payload":{}`, ""},
		{"job", "POST %s/start?rid=7", "text/plain", "", nil, "", "job.start", `{"rid":"7"}`, ""},
		{"failed job", "POST %s/fail", "text/plain", "disk full", nil, "", "failed job.fail", `"disk full"`, ""},
		{"PowerShell", "POST %s", asJSON + "; charset=windows-1252", "{\r\n  \"a\":  \"K\xfcche\"\r\n}", nil, "", "PowerShell", `{"a":"Küche"}`, ""},
		{"no charset", "POST %s", asForm, "[\"K\xfcche\"]", nil, "", "no charset", `["K�che"],"body_base64":"WyJL/GNoZSJd"`, ""},
		{"PowerShell GET", "GET %s", "", "", []string{"User-Agent", "Mozilla/5.0 WindowsPowerShell/5.1"}, "", "PowerShell GET", "null", ""},
		{"ntfy", "POST %s", asForm, "Backup done", []string{"Title", "NAS"}, "", "ntfy", `"Backup done","title":"NAS"`, ""},
		{"ntfy PUT", "PUT %s", "", "Backup done", []string{"X-Title", "=?UTF-8?B?w6Q=?="}, "", "ntfy PUT", `"Backup done","title":"ä"`, ""},
	} {
		stream := fmt.Sprint("s", i)
		target := fmt.Sprintf(c.target, f.addHook(admin.HookSpec{Name: c.name, Stream: stream, TypeField: c.typeField}))
		headers := append([]string{"Content-Type", c.contentType}, c.headers...)
		f.want(f.do("", target, c.body, headers...), 200, `"duplicate":false`)
		f.want(f.do("", target, f.compress(c.body), append(headers, "Content-Encoding", "gzip")...), 200, fmt.Sprint(`"duplicate":`, c.wantID != ""))

		var stored []struct {
			ID    string
			Actor automation.Actor
			Event json.RawMessage
		}
		f.check(json.Unmarshal([]byte(f.do(f.OwnerToken(), "GET /reflex/v1/streams/"+stream+"/events", "").body), &stored))
		want, count := fmt.Sprintf(`{"type":%q,"data":%s}`, c.wantType, c.wantData), 2
		if c.wantID != "" {
			count = 1
		}
		if len(stored) != count {
			t.Errorf("%s: got %d events, want %d", c.name, len(stored), count)
		}
		for _, e := range stored {
			if string(e.Event) != want || c.wantID != "" && e.ID != c.wantID || e.Actor.Participant() != "source:"+c.name {
				t.Errorf("%s: got %s with ID %s from %v, want %s", c.name, e.Event, e.ID, e.Actor, want)
			}
		}
	}
}

func TestHookOmitsCopiesThatSchemaForbids(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.want(f.do(f.OwnerToken(), "PUT /reflex/v1/types/probe", `{"properties":{"type":{},"data":{}},"additionalProperties":false}`), 200, "")
	f.want(f.do("", "POST "+f.addHook(admin.HookSpec{Name: "probe"}), "t=4", "Content-Type", "application/x-www-form-urlencoded"), 200, "")
	f.want(f.do("", "GET "+house+"/events", ""), 200, `{"type":"probe","data":{"t":"4"}}`)
}

func TestHookSignalByHead(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	path := f.addHook(admin.HookSpec{Name: "job"})
	f.want(f.do("", "HEAD "+path+"/0", ""), 200, "")
	f.want(f.do("", "GET "+house+"/events", ""), 200, `{"type":"job","exit_status":0,"data":null}`)
}

func TestHookKeepsEndOfLongLog(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	path := f.addHook(admin.HookSpec{Name: "job"})
	f.want(f.do("", "POST "+path+"/2", strings.Repeat("ä", 1<<20)+"disk full", "Content-Type", "text/plain"), 200, "")

	want := `{"type":"job.fail","exit_status":2,"data":"` + strings.Repeat("ä", 1<<19-5) + `disk full","truncated":true}`
	if got := f.do("", "GET "+house+"/events", "").body; !strings.Contains(got, want) {
		t.Errorf("got %.300s…%s", got, got[max(0, len(got)-100):])
	}
}

// Only the same ID from the same hook and CloudEvents source is a redelivery.
func TestHookSendersMayShareIDs(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	a, b := f.addHook(admin.HookSpec{Name: "a"}), f.addHook(admin.HookSpec{Name: "b"})
	f.want(f.do("", "POST "+house+"/events", `{"event":{"type":"t"},"id":"1"}`), 200, "")
	long := strings.Repeat("x", store.MaxID)
	for _, redelivery := range []bool{false, true} {
		for i, c := range []struct {
			hook, id string
			sources  []string
			want     []uint64
		}{
			{a, "1", []string{""}, []uint64{2}},
			{a, "7", []string{"/x"}, []uint64{3}},
			{b, "7", []string{"/x"}, []uint64{4}},
			{a, "7", []string{"/y", ""}, []uint64{5, 6}},
			{a, long, []string{"/x", "/y", "/z"}, []uint64{7, 8, 9}},
		} {
			var events []string
			for _, source := range c.sources {
				events = append(events, fmt.Sprintf(`{"type":"t","id":%q,"source":%q}`, c.id, source))
			}
			r := f.want(f.do("", "POST "+c.hook, "["+strings.Join(events, ",")+"]", "Content-Type", "application/cloudevents-batch+json"), 200, "")
			var got []automation.Published
			f.check(json.Unmarshal([]byte(r.body), &got))
			if !slices.EqualFunc(got, c.want, func(p automation.Published, seq uint64) bool { return p.Seq == seq && p.Duplicate == redelivery }) {
				t.Errorf("request %d: got %s, want positions %v with duplicate = %t", i, r.body, c.want, redelivery)
			}
		}
	}
}

func TestPublishWithoutTypePointsToHooks(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	r := f.want(f.do("", "POST "+house+"/events", `{"status":"firing"}`), 422, `\"type\" is missing`)
	f.want(r, 422, "hearth hooks add")
}
