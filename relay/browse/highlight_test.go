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
		{`{"a":true,"b":true,"c":31,"at":"Jul 10 10"}`, `b=true c>3 "jul 10"`, "at <Jul 10> 10 · <b true> · <c 31> · a true"},
		{`{"s":[{"battery":80},{"battery":4}],"battery_low":1}`, "battery<10", "s.battery 80, <4> · battery_low 1"},
		{`{"id":2,"box":{"id":2},"state":"bad","note":"state"}`, "id=2 state!=ok", "<id 2> · <state bad> · box.id 2 · note state"},
		{`{"type":"climate","room":"den","battery":7}`, "battery<10", "<battery 7> · type climate · room den"},
		{`{"battery":7,"device":{"id":1,"friendlyName":"den"}}`, "battery<10", "<battery 7> · device.id 1 · device.friendlyName den"},
		{`{"hub":1,"s":[{"name":"a"},{"name":"b","battery":7}]}`, "battery<10", "hub 1 · s.name a, b · <s.battery 7>"},
		{`{"message":"low","host":"nas","battery":7}`, "battery<10", "<battery 7> · message low · host nas"},
		{"port=80 src_port", "port=80", "<port=80> src_port"},
		{`level="error" took=1500 next=7`, "took>100 level!=info", `<level="error"> <took=1500> next=7`},
		{"21.5", "value>21", "<21.5>"},
	} {
		if got := highlighted(entry(test.content), test.search); got != test.want {
			t.Errorf("%s in %s: got %s", test.search, test.content, got)
		}
	}
}

func TestRowStartsWithTheSearchedAndTheChartedField(t *testing.T) {
	record := event(`{"type":"hall","data":{"battery":90,"illuminance":7,"name":"a","occupancy":true}}`)
	const want = "illuminance 7 · occupancy true · name a · battery 90"
	if got := record.ChartedRow("data.occupancy", "illuminance<9").String(); got != want {
		t.Errorf("got %s", got)
	}
}

func TestRowShowsALateMatch(t *testing.T) {
	sensors := strings.Repeat(`{"id":"fine","battery":80},`, 100)
	got := highlighted(event(`{"type":"t","room":"hall","s":[`+sensors+`{"id":"low","battery":4}]}`), "battery<10")
	if !strings.HasPrefix(got, "room hall · … · s.") || !strings.HasSuffix(got, "s.id low · <s.battery 4>") {
		t.Errorf("got %s", got)
	}
}

func TestRowStartsWithItsMatch(t *testing.T) {
	filler := strings.Repeat("lorem ipsum ", 1000)
	manyFields := strings.Repeat(`"n":1,`, 300)
	for _, test := range []struct{ content, search, want string }{
		{`{"title":"a","issue":{"body":"` + filler + `a Kettle boils"}}`, "kettle", "issue.body …ipsum lorem ipsum a <Kettle> boils · title a"},
		{`{"title":"a",` + manyFields + `"z":"kettle"}`, "kettle", "z <kettle> · title a · n 1, 1"},
		{`{"kettle":1,"url":"x://kettle","note":"kettle"}`, "kettle", "note <kettle> · <kettle> 1 · url x://<kettle>"},
		{`{"msg":"hi","assignee":null}`, "assignee", "<assignee> null · msg hi"},
		{`{"msg":"hi","closed":null}`, "closed=null", "<closed null> · msg hi"},
		{`{"msg":"hi","` + filler + `kettle":1}`, "kettle", "…ipsum lorem ipsum <kettle> 1 · msg hi"},
		{`{"n":1,"msg":"red kettle"}`, "kettle red", "msg <red> <kettle> · n 1"},
		{`{"msg":"red ` + filler + `kettle"}`, "kettle red", "msg …ipsum lorem ipsum <kettle>, <red> lorem"},
		{`{"msg":"` + filler + `front\n\tdoor"}`, `"front door"`, "msg …ipsum lorem ipsum <front door>"},
		{`{"msg":"` + filler + `Ku\u0308che \u001b[31mred"}`, "küche red", "msg …ipsum lorem ipsum <Küche> <red>"},
		{`{"msg":"` + strings.Repeat("ȺȺ", 1000) + `x"}`, "x", "msg …" + strings.Repeat("Ⱥ", 12) + "<x>"},
		{filler + "kettle", "kettle", "…ipsum lorem ipsum <kettle>"},
		{"red " + filler + "kettle", "red kettle", "<red> " + filler[:95] + "…, …ipsum lorem ipsum <kettle>"},
		{filler[:120] + "kettle", "kettle", filler[:120] + "<kettle>"},
		{strings.Repeat(filler, 30) + "kettle", "kettle", "open to see the match · lorem"},
	} {
		if got := highlighted(entry(test.content), test.search); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s in %.30s: got %s", test.search, test.content, got)
		}
	}
}

func TestColumnShowsItsMatch(t *testing.T) {
	r := entry(`{"room":"attic","msg":"` + strings.Repeat("word ", 100) + `kettle"}`)
	if got, want := r.Cells([]string{"msg"}, "kettle")[0].Text, "…word word word word kettle"; got != want {
		t.Errorf("the cell is %q, want %q", got, want)
	}
	if got := r.Row("attic", "room", "msg").String(); got != "" {
		t.Errorf("the row repeats a column: %s", got)
	}
}
