package ruleeditor

import (
	"bytes"
	"testing"

	"hearth/relay/automation/rules"
)

// The form saves a rule that was stored without the newer defaults unchanged, although a new rule may
// not have its spelling.
func TestFormKeepsAnEarlierRule(t *testing.T) {
	const (
		bell  = `{"filter":{"kind":"on","types":["bell"]}`
		on    = `{"kind":"where","field":"on","op":"eq","value":true}`
		alert = `{"action":"notify","params":{"text":"{{ event.c / 10 }}"}}`
		call  = `{"action":"webhook","params":{"url":"https://example.org/{{ ts.getHours() }}"}}`
		xml   = `{"action":"webhook","params":{"url":"https://example.org","body":"<c>{{ event.c }}</c>"}}`
	)
	for _, when := range []string{
		bell + `,"throttle":{"at_most":1,"per":90}}`,
		bell + `,"pattern":{"kind":"count","at_least":3,"within":"5m"}}`,
		bell + `,"pattern":{"kind":"absence","within":"25h"}}`,
		bell + `,"pattern":{"kind":"absence","within":"25h"}},"scope":{"fields":["type"]}`,
		bell + `,"pattern":{"kind":"state","is":` + on + `}}`,
		bell + `,"pattern":{"kind":"state","is":{"kind":"where","field":"s","op":"eq","value":"on"}}}`,
		bell + `,"pattern":{"kind":"state","is":{"kind":"where","field":"c","op":"lt","value":14}}}`,
		`{"filter":{"kind":"on","types":["tick"]}}`,
	} {
		for _, then := range []string{alert, `{"action":"notify"}`, call, call + `,"safe_to_repeat":false`, xml} {
			old, err := rules.Parse([]byte(`{"name":"a","streams":["house"],"when":` + when + `,"then":` + then + `}`))
			if err != nil {
				t.Fatal(err)
			}
			stored, _ := old.MarshalJSON()
			form, ok := parseRule("default", string(stored))
			if !ok {
				t.Errorf("the form cannot show %s", stored)
				continue
			}

			text := []byte(form.marshal())
			saved, err := rules.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			saved.Complete(text, stored)
			err = saved.CheckSpelling(text, stored)
			if got, _ := saved.MarshalJSON(); err != nil || !bytes.Equal(got, stored) {
				t.Errorf("got %s, %v; want %s", got, err, stored)
			}
		}
	}
}

// The form shows a rule with the defaults of a new rule, and saves it unchanged.
func TestFormKeepsTheDefaults(t *testing.T) {
	const (
		bell  = `"when":{"filter":{"kind":"on","types":["bell"]}`
		cold  = `{"kind":"where","field":"c","op":"lt","value":14}`
		isOn  = `{"kind":"where","field":"s","op":"eq","value":"on"}`
		alert = `,"then":{"action":"notify"}`
		call  = `,"then":{"action":"webhook","params":{"url":"https://example.org/{{ active }}"}}`
	)
	complete := func(text string, stored []byte) []byte {
		r, err := rules.Parse([]byte(text))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		r.Complete([]byte(text), stored)
		spec, _ := r.MarshalJSON()
		return spec
	}

	for _, members := range []string{
		bell + `,"pattern":{"kind":"absence","within":"1h"}},"scope":{"fields":["type"]}` + alert,
		bell + `,"pattern":{"kind":"absence","within":"1h","watch_types":false}},"scope":{"fields":["type"]}` + alert,
		bell + `,"pattern":{"kind":"state","fire":"both","is":` + cold + `}}` + alert,
		bell + `,"pattern":{"kind":"state","fire":"both","is":` + cold + `,"until":` + isOn + `}}` + alert,
		bell + `,"pattern":{"kind":"state","fire":"both","is":` + isOn + `}}` + call,
		bell + `,"pattern":{"kind":"state","fire":"both","is":` + isOn + `,"ignore_offline":false}},"safe_to_repeat":false` + call,
	} {
		stored := complete(`{"name":"a","streams":["house"],`+members+`}`, nil)
		form, ok := parseRule("default", string(stored))
		if !ok || len(form.validate()) > 0 {
			t.Errorf("the form cannot show or save %s", stored)
		} else if got := complete(form.marshal(), stored); !bytes.Equal(got, stored) {
			t.Errorf("got %s, want %s", got, stored)
		}
	}
}
