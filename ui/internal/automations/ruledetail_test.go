package automations

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

func TestActiveScopesAreNamed(t *testing.T) {
	const named = `The condition is active for "garage".`
	s, v := openAutomations(t)
	s.SaveRule(`{"name":"lamp","streams":["house"],"scope":{"fields":["door"]},"then":{"action":"publish","params":{"event":{"type":"lamp"}}},
		"when":{"filter":{"kind":"on","types":["door"]},"pattern":{"kind":"state","is":{"kind":"where","field":"open","op":"eq","value":true},"fire":"both"}}}`)
	s.Publish(`{"type":"door","door":"front","open":false}`, `{"type":"door","door":"garage","open":true}`)
	v.rules.open(admin.RuleRef{Space: "default", Name: "lamp"})
	detail := v.rules.detail
	s.WaitFor("the active scope", func() bool { return strings.Contains(uitest.VisibleText(detail.content), named) })

	test.Tap(uitest.FindButton(t, detail.content, "Archive…"))
	uitest.WantText(t, s.Dialog(), named)
	s.TapDialog("Cancel")

	detail.on.SetChecked(false)
	uitest.WantText(t, s.Dialog(), named, "stays on until you enable the rule")
	s.TapDialog("Cancel")
	if !detail.on.Checked {
		t.Error("the rule looks disabled after Cancel")
	}

	detail.on.SetChecked(false)
	s.TapDialog("Disable")
	s.WaitFor("the rule to be off", func() bool { return !detail.rule.On })
	uitest.WantText(t, v.rules.listView, "off, active", named)
}
