package ruleeditor

import (
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

func TestEditNamesActiveScopes(t *testing.T) {
	s, v := newRuleFixture(t)
	_, err := s.Env.Owner.PutRule(t.Context(), house, `{"name":"lamp","streams":["house"],"scope":{"fields":["door"]},"then":{"action":"publish","params":{"event":{"type":"first"}}},
		"when":{"filter":{"kind":"on","types":["door"]},"pattern":{"kind":"state","is":{"kind":"where","field":"open","op":"eq","value":true},"fire":"both"}}}`)
	if err != nil {
		t.Fatal(err)
	}
	s.Publish(`{"type":"door","door":"garage","open":true}`)
	s.WaitFor("the active scope", func() bool {
		rule, err := Load(t.Context(), s.Env.Owner, admin.RuleRef{Space: "default", Name: "lamp"})
		if err != nil {
			t.Fatal(err)
		}
		v.Edit(rule)
		return rule.Streams[0].Active != ""
	})
	s.Drain()

	const named = `The condition is active for "garage".`
	s.set("Name", "lamp")
	if got := v.warning(); got != named {
		t.Errorf("warning without a change = %q", got)
	}

	v.asText.SetChecked(true)
	v.source.SetText(strings.Replace(v.text, `"first"`, `"other"`, 1))
	s.Drain()
	uitest.WantText(t, v.Content, named, "Its end will use the new action.")
}
