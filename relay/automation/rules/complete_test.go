package rules

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

const (
	beats  = `{"kind":"on","types":["beat"]}`
	alerts = `"then":{"action":"notify"}`
	calls  = `"then":{"action":"webhook"}`
	byRoom = `"scope":{"fields":["room"]},`
)

// absenceText returns an absence with more members in its pattern, and with the given last members.
func absenceText(filter, flags, rest string) string {
	return fmt.Sprintf(`{"name":"a","when":{"filter":%s,"pattern":{"kind":"absence","within":"1h"%s}},%s}`, filter, flags, rest)
}

// storedForm returns a rule as the relay stores it if it has no default from Complete.
func storedForm(t *testing.T, text string) string {
	t.Helper()
	r, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := r.MarshalJSON()
	return string(spec)
}

func TestComplete(t *testing.T) {
	plain := absenceText(beats, "", alerts)
	flagless := storedForm(t, plain)
	fromSave := storedForm(t, absenceText(beats, `,"from_save":true`, alerts))
	grace := storedForm(t, absenceText(beats, `,"grace":true`, alerts))
	each := `{"name":"a","when":{"filter":` + beats + `},` + alerts + `}`
	disabled := strings.Replace(storedForm(t, each), `"enabled":true`, `"enabled":false`, 1)
	withText := func(text string) string {
		return absenceText(beats, "", `"then":{"action":"notify","params":{"text":"`+text+`"}}`)
	}

	for name, test := range map[string]struct{ text, stored, want string }{
		"watchdog":             {plain, "", "from_save"},
		"scope":                {absenceText(beats, "", byRoom+alerts), "", "grace"},
		"condition":            {absenceText(`{"kind":"where","field":"watts","op":"gt","value":50}`, "", alerts), "", "grace"},
		"reads event":          {withText("{{ event.room }}"), "", "grace"},
		"reads type":           {withText("{{ type }}"), "", "grace"},
		"mentions event":       {withText("no event for {{ rule }}"), "", "from_save"},
		"timer":                {absenceText(beats, "", calls), "", ""},
		"expires":              {absenceText(beats, "", `"expires":"1m",`+alerts), "", ""},
		"from_save false":      {absenceText(beats, `,"from_save":false`, alerts), "", "grace"},
		"grace false":          {absenceText(beats, `,"grace":false`, alerts), "", ""},
		"from_save with text":  {strings.Replace(withText("{{ type }}"), `"1h"`, `"1h","from_save":true`, 1), "", ""},
		"stored form":          {flagless, fromSave, ""},
		"keeps no flags":       {plain, flagless, ""},
		"keeps from_save":      {plain, fromSave, "from_save"},
		"keeps grace":          {plain, grace, "grace"},
		"gains a scope":        {absenceText(beats, "", byRoom+alerts), fromSave, "grace"},
		"becomes a timer":      {absenceText(beats, "", calls), fromSave, ""},
		"starts to expire":     {absenceText(beats, "", `"expires":"1m",`+alerts), grace, ""},
		"starts to read":       {withText("{{ event.room }}"), fromSave, "grace"},
		"timer keeps its flag": {absenceText(beats, "", calls), storedForm(t, absenceText(beats, `,"from_save":true`, calls)), "from_save"},
		"becomes an absence":   {plain, storedForm(t, each), "from_save"},
		"stays disabled":       {each, disabled, "enabled"},
		"is enabled":           {strings.Replace(each, "{", `{"enabled":true,`, 1), disabled, ""},
		"invalid stored rule":  {plain, `{"name":"a"}`, "from_save"},
		"no longer an absence": {each, fromSave, ""},
	} {
		r, err := Parse([]byte(test.text))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		var fields []string
		chosen := r.Complete([]byte(test.text), []byte(test.stored))
		spec, _ := r.MarshalJSON()
		for _, d := range chosen {
			fields = append(fields, d.Field)
			if !strings.Contains(string(spec), fmt.Sprintf("%q:%v", d.Field, d.Value)) {
				t.Errorf("%s: %s lacks %v", name, spec, d)
			}
		}
		if got := strings.Join(fields, " "); got != test.want {
			t.Errorf("%s: defaults = %q, want %q", name, got, test.want)
		}

		again, _ := Parse([]byte(test.text))
		again.Complete([]byte(test.text), spec)
		if second, _ := again.MarshalJSON(); string(second) != string(spec) {
			t.Errorf("%s: the same text changes %s to %s", name, spec, second)
		}
	}
}

func TestCompleteRepeat(t *testing.T) {
	const (
		each  = `"when":{"filter":` + beats + `},`
		ticks = `"when":{"filter":{"kind":"on","types":["tick"]}},`
		state = `"when":{"filter":` + beats + `,"pattern":{"kind":"state","is":` + beats + `}},`
		puts  = `"then":{"action":"webhook","params":{"method":"PUT"}}`
		steps = `"then":{"action":"steps","params":{"steps":[{"action":"notify"},{"action":"webhook"}]}}`
	)
	rule := func(members string) string { return `{"name":"a",` + members + `}` }
	toggle := rule(each + calls)
	safe := rule(each + calls + `,"safe_to_repeat":true`)
	once := rule(each + calls + `,"safe_to_repeat":false`)
	fieldless := storedForm(t, toggle)

	for name, test := range map[string]struct{ text, stored, want string }{
		"new":                  {toggle, "", "false"},
		"steps":                {rule(each + steps), "", "false"},
		"says so":              {safe, "", "true"},
		"own retry":            {rule(each + calls + `,"retry":{"max_attempts":9}`), "", "true"},
		"own default retry":    {rule(each + calls + `,"retry":{"max_attempts":5}`), "", "true"},
		"PUT":                  {rule(each + puts), "", ""},
		"ticks":                {rule(ticks + calls), "", ""},
		"state":                {rule(state + calls), "", ""},
		"timer":                {absenceText(beats, "", calls), "", ""},
		"unchanged file":       {toggle, fieldless, ""},
		"shown and applied":    {fieldless, fieldless, ""},
		"edited":               {rule(each + steps), fieldless, ""},
		"opts in":              {once, fieldless, "false"},
		"copied":               {fieldless, "", "false"},
		"alert becomes a call": {fieldless, storedForm(t, rule(each+alerts)), "false"},
		"state becomes each":   {toggle, storedForm(t, rule(state+calls)), "false"},
		"no longer says so":    {toggle, storedForm(t, safe), "false"},
		"gains a retry":        {rule(each + calls + `,"retry":{"max_attempts":9}`), storedForm(t, once), "true"},
		"has declined":         {rule(each + calls + `,"retry":{"max_attempts":9}`), storedForm(t, rule(each+calls+`,"retry":{"max_attempts":9},"safe_to_repeat":false`)), "false"},
	} {
		complete := func(text string) string {
			r, err := Parse([]byte(text))
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			r.Complete([]byte(text), []byte(test.stored))
			spec, _ := r.MarshalJSON()
			return string(spec)
		}

		spec := complete(test.text)
		_, got, _ := strings.Cut(strings.TrimSuffix(spec, "}"), `"safe_to_repeat":`)
		got = strings.Replace(got, `false,"strict_once":true`, "false", 1)
		if got != test.want {
			t.Errorf("%s: safe_to_repeat = %q, want %q", name, got, test.want)
		}
		if second := complete(spec); second != spec { // apply sends the completed rule
			t.Errorf("%s: the relay changes %s to %s", name, spec, second)
		}
	}

	for text, want := range map[string]int{
		once: 0,
		rule(ticks + calls + `,"safe_to_repeat":false`): 0,
		rule(ticks + puts + `,"safe_to_repeat":false`):  1,
	} {
		if r, _ := Parse([]byte(text)); len(r.Warnings) != want {
			t.Errorf("%s: warnings = %v, want %d", text, r.Warnings, want)
		}
	}
}

func TestCompleteSchedule(t *testing.T) {
	const cron, every = `{"name":"s","cron":"0 6 * * *"}`, `{"name":"s","every":"1h"}`
	inZone := func(text, zone string) string { return strings.Replace(text, "{", `{"timezone":"`+zone+`",`, 1) }

	for _, test := range []struct{ local, text, stored, want string }{
		{"America/Chicago", cron, "", "America/Chicago"},
		{":America/Chicago", cron, "", "America/Chicago"},
		{"/usr/share/zoneinfo/Asia/Tokyo", cron, "", "Asia/Tokyo"},
		{"/opt/zone", cron, "", "invalid"},
		{"America/Chicago", every, "", "UTC"},
		{"America/Chicago", inZone(cron, "UTC"), "", "UTC"},
		{"America/Chicago", cron, inZone(cron, "UTC"), "UTC"},
		{"America/Chicago", cron, inZone(cron, "Asia/Tokyo"), "Asia/Tokyo"},
		{"America/Chicago", cron, inZone(every, "UTC"), "America/Chicago"},
		{"CET-1CEST", cron, inZone(cron, "UTC"), "UTC"},
		{"CET-1CEST", cron, "", "invalid"},
		{"UTC0", cron, "", "UTC"},
		{"", cron, "", "UTC"},
	} {
		t.Setenv("TZ", test.local)
		s, err := ParseSchedule([]byte(test.text))
		if err != nil {
			t.Fatal(err)
		}

		_, err = s.Complete([]byte(test.text), []byte(test.stored))
		got := s.Zone.String()
		if _, invalid := errors.AsType[*InvalidError](err); invalid {
			got = "invalid"
		}
		if got != test.want {
			t.Errorf("%+v: zone = %s", test, got)
		}
	}
}
