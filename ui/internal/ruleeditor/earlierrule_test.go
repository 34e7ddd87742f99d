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
		bell + `,"pattern":{"kind":"state","is":` + on + `}}`,
	} {
		for _, then := range []string{alert, call, xml} {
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
