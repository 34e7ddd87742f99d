package browse

import (
	"strings"
	"testing"
)

func highlighted(r Record, search string) string {
	var b strings.Builder
	for _, span := range r.Row(search) {
		if span.Match {
			span.Text = "<" + span.Text + ">"
		}
		b.WriteString(span.Text)
	}
	return strings.ReplaceAll(b.String(), "><", "")
}

func TestHighlighted(t *testing.T) {
	for _, test := range []struct{ content, search, want string }{
		{"İÜche attic", `"iüc", che TT`, "<İÜche> a<tt>ic"},
		{`{"a":true,"b":true,"c":31,"at":"Jul 10 10"}`, `b=true c>3 "jul 10"`, "a true · <b true> · <c 31> · at <Jul 10> 10"},
		{`{"s":[{"battery":80},{"battery":4}],"battery_low":1}`, "battery<10", "s.battery 80, <4> · battery_low 1"},
		{`{"id":2,"box":{"id":2},"state":"bad","note":"state"}`, "id=2 state!=ok", "<id 2> · box.id 2 · <state bad> · note state"},
		{`{"type":"climate","room":"den","battery":7}`, "battery<10", "type climate · room den · <battery 7>"},
		{`{"battery":7,"device":{"id":1,"friendlyName":"den"}}`, "battery<10", "<battery 7> · device.id 1 · device.friendlyName den"},
		{`{"hub":1,"s":[{"name":"a"},{"name":"b","battery":7}]}`, "battery<10", "hub 1 · s.name a, b · <s.battery 7>"},
		{`{"message":"low","host":"nas","battery":7}`, "battery<10", "message low · host nas · <battery 7>"},
		{"port=80 src_port", "port=80", "<port=80> src_port"},
		{"21.5", "value>21", "<21.5>"},
	} {
		if got := highlighted(entry(test.content), test.search); got != test.want {
			t.Errorf("%s in %s: got %s", test.search, test.content, got)
		}
	}
}

func TestRowShowsALateMatch(t *testing.T) {
	sensors := strings.Repeat(`{"id":"fine","battery":80},`, 100)
	got := highlighted(event(`{"type":"t","room":"hall","s":[`+sensors+`{"id":"low","battery":4}]}`), "battery<10")
	if !strings.HasPrefix(got, "room hall · … · s.") || !strings.HasSuffix(got, "s.id low · <s.battery 4>") {
		t.Errorf("got %s", got)
	}
}
