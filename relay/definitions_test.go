package relay_test

import (
	"fmt"
	"strings"
	"testing"

	"hearth/relay/relaytest"
	"hearth/relay/store"
)

func TestApplyDefinitions(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "opaque", 0, []byte("x"))
	rule := func(name, streams string) string {
		return fmt.Sprintf(`{"name":%q,"streams":%s,"when":{"filter":{"kind":"on","types":["t"]}},"then":{"action":"worker"}}`, name, streams)
	}
	schedules := func(prefix string, n int) string {
		list := make([]string, n)
		for i := range list {
			list[i] = fmt.Sprintf(`{"name":"%s%d","every":"1d","streams":["ticks"]}`, prefix, i)
		}
		return strings.Join(list, ",")
	}
	a, b := rule("a", `["x"]`), rule("b", `["y"]`)
	for _, step := range []struct{ rules, schedules, want string }{
		{"", schedules("s", 1), `200 {"rules":[],"schedules":[{"type":"schedule","schedule":"s0"}]}`},
		{a + "," + rule("b", `["opaque"]`), "", `"loc":["rules","1","streams","0"]`},
		{a + "," + rule("b", `[]`), "", `"loc":["rules","1","streams"]`},
		{a + "," + a, "", "is defined twice"},
		{a, `{"name":"s","every":"1d"}`, "schedules.0.streams: required"},
		{a, `{"name":"s","every":"1d","streams":[]}`, "schedules.0.streams"},
		{a, schedules("t", store.MaxSchedules+1), "at most 1000 schedules"},
		{a + "," + b, schedules("t", store.MaxSchedules), "limit of 1000 schedules"}, // rolls back
		// The refused requests left no version and no event.
		{a, "", `"rule":"a","version":1,"seq":1,"duplicate":false`},
		{a + "," + b, "", `"seq":0,"duplicate":true},{"type":"rule_version","rule":"b","version":1,"seq":1,`},
		{rule("a", `["z"]`), schedules("s", store.MaxSchedules), `"rule":"a","version":2,"seq":1,`},
	} {
		got := srv.Automation(t, "POST", "definitions", `{"rules":[`+step.rules+`],"schedules":[`+step.schedules+`]}`)
		if !strings.Contains(got, step.want) {
			t.Errorf("got %.300s, want %s", got, step.want)
		}
	}
}
