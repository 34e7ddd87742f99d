package rules

import "testing"

func TestCatchesUp(t *testing.T) {
	rule := func(filter, then string) string { return `{"name":"a","when":{"filter":` + filter + `},` + then + `}` }
	steps := func(last string) string {
		return `"then":{"action":"steps","params":{"steps":[{"name":"a","action":"publish"},{"name":"b","action":"` + last + `"}]}}`
	}

	state := beats + `,"pattern":{"kind":"state","is":{"kind":"where","field":"wet","op":"eq","value":true}}`

	for text, want := range map[string]bool{
		rule(beats, calls):            false,
		rule(state, calls):            false,
		rule(state, alerts):           true,
		rule(beats, alerts):           false,
		rule(beats, steps("webhook")): false,
		rule(`{"kind":"where","field":"car","op":"eq","value":1}`, calls):        false,
		rule(beats, steps("publish")):                                            true,
		rule(beats, `"then":{"action":"worker"}`):                                true,
		rule(beats, `"then":{"action":"publish"}`):                               true,
		rule(`{"kind":"on","types":["beat","tick"]}`, calls):                     true,
		rule(`{"kind":"cel","expression":"type == 'tick'"}`, calls):              true,
		rule(`{"kind":"where","field":"schedule","op":"eq","value":"a"}`, calls): true,
		absenceText(beats, "", calls):                                            true,
	} {
		r, err := Parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if r.CatchesUp() != want {
			t.Errorf("CatchesUp = %t for %s", !want, text)
		}
	}
}
