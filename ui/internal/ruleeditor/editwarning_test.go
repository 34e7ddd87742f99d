package ruleeditor

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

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
	s.mustSave()
}

// The state starts while the editor is open.
func TestSaveAsksBeforeLosingEnd(t *testing.T) {
	s, v := newRuleFixture(t)
	rule, err := s.Env.Owner.PutRule(t.Context(), house, `{"name":"lamp","streams":["house"],"then":{"action":"publish","params":{"event":{"type":"switch"}}},
		"when":{"filter":{"kind":"on","types":["door"]},"pattern":{"kind":"state","is":{"kind":"where","field":"open","op":"eq","value":true},"fire":"both"}}}`)
	if err != nil {
		t.Fatal(err)
	}
	v.Edit(rule)
	load := func() admin.Rule {
		current, err := s.Env.Owner.Rule(t.Context(), rule.RuleRef)
		if err != nil {
			t.Fatal(err)
		}
		return current
	}
	s.Publish(`{"type":"door","open":true}`)
	s.WaitFor("the active state", func() bool { return load().Streams[0].Active != "" })

	v.asText.SetChecked(true)
	v.source.SetText(strings.Replace(v.text, `"both"`, `"start"`, 1))
	s.Drain()
	for added, answer := range []string{"Cancel", "Save anyway"} {
		s.tap("Save")
		dialog := s.Canvas.Overlays().Top()
		if dialog == nil {
			t.Fatal("the editor has saved without a question")
		}
		uitest.WantText(t, dialog, "a device may stay on", "The condition is active.")
		test.Tap(uitest.FindButton(t, dialog, answer))
		s.Drain()
		if got, want := load().Version, rule.Version+uint64(added); got != want {
			t.Errorf("after %s, the version is %d, want %d", answer, got, want)
		}
	}
}
