package ruleeditor

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/relaytest/housetest"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func newHouseFixture(t *testing.T) (*fixture[*simpleRule], *Rule) {
	dir := t.TempDir()
	night := time.Date(2026, 1, 15, 4, 0, 0, 0, time.UTC)
	if err := (housetest.House{Seed: 1, End: night, Span: 2 * time.Hour}).Store(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	return openRuleEditor(screentest.NewIn(t, dir))
}

var fileWords = regexp.MustCompile(`when\.|then\.|scope|"is"|until|kind:|op:|fire: both|\bgt\b`)

// wantPreview also checks that the preview has no term of a rule file.
func (s *fixture[D]) wantPreview(parts ...string) {
	s.T.Helper()
	s.Drain()
	uitest.WantText(s.T.(*testing.T), s.footer.content, parts...)
	if text := uitest.VisibleText(s.footer.content); fileWords.MatchString(text) {
		s.T.Errorf("the preview says %q:\n%s", fileWords.FindString(text), text)
	}
}

func TestDoorTemplateOnTheHouse(t *testing.T) {
	s, v := newHouseFixture(t)
	v.Create(&Templates[4])
	f := v.ruleForm
	s.choose(f.streams, housetest.MQTT)
	s.wantPreview("0 passed the filter", `No event has the type "door.opened" or "door.closed".`, "zigbee2mqtt/Garage door")
	uitest.WantNoText(t, v.Content, "Warning")

	s.set("Based on", "A field's value")
	s.choose(f.types, "zigbee2mqtt/Garage door")
	uitest.WantText(t, v.Content, "Group by needs data.door, which no recent event has.", "Remove from Group by")
	s.choose(f.state.is.field, "data.contact")
	s.choose(f.state.is.value, "false")
	s.choose(f.types, "zigbee2mqtt/Living room sensor", "zigbee2mqtt/Front door", "zigbee2mqtt/Garden door", "zigbee2mqtt/Living room sensor")
	s.wantPreview("Warning: every evaluation failed", "add type to Group by")

	s.tap("Save")
	uitest.WantText(t, s.Dialog(), "every evaluation failed")
	s.TapDialog("Cancel")
	if s.closed {
		t.Fatal("Cancel has saved the rule")
	}

	s.tap("Track each separately")
	s.wantPreview("in 3 groups", "Still open: zigbee2mqtt/", "No event matched the start.")
	if v.def.groupBy != "type" || strings.Contains(v.text, "bool(") {
		t.Errorf("the rule is\n%s", v.text)
	}
	s.mustSave()
}

func TestFrostOnOneRadioSensor(t *testing.T) {
	s, v := newHouseFixture(t)
	v.CreateFor(admin.StreamRef{Space: house.Space, Name: housetest.Radio}, "rtl_433")
	f := v.ruleForm
	s.set("When", "A condition holds")
	s.choose(f.state.is.field, "data.temperature_C")
	s.set("Starts if", "is below")
	f.state.is.value.SetText("0")
	s.wantPreview("add data.id to Group by")
	uitest.WantText(t, v.Content, "3 values of data.id")

	s.tap("Add condition")
	s.choose(f.conditions[0].field, "data.id")
	s.choose(f.conditions[0].value, "181")
	s.wantPreview("120 events; 40 passed the filter, in 1 group; 1 start, 0 ends")
	uitest.WantNoText(t, v.Content, "Track each")
	s.mustSave()
}

func TestFormComparesGustsAsNumbers(t *testing.T) {
	s, v := newHouseFixture(t)
	for limit, preview := range map[string]string{`25`: "; 4 passed the filter, in 1 group; 4 firings", `"25"`: "remove the quotes"} {
		v.Edit(admin.Rule{Space: house.Space, Name: "gust", Text: `{"name":"gust","streams":["weather"],
			"when":{"filter":{"kind":"all","of":[{"kind":"on","types":["weather"]},{"kind":"where","field":"data.windgustmph","op":"gt","value":` + limit + `}]}},
			"then":{"action":"notify","params":{"text":"a gust"}}}`})
		s.wantPreview(preview)

		v.ruleForm.conditions[0].value.SetText("")
		v.ruleForm.conditions[0].value.SetText("25")
		s.wantPreview("; 4 passed the filter, in 1 group; 4 firings")
		s.mustSave()
	}
}

func TestWarningsUseTheWordsOfTheForm(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"lamp","state":"ON","window":"closed"}`, `{"type":"lamp","state":"OFF","window":"open"}`)
	v.CreateFor(house, "z/+")
	f := v.ruleForm
	s.set("Text", "{{active}}")
	s.tap("Save")
	uitest.WantText(t, s.row("Event type"), `The + in "z/+" is not a wildcard; tick each type`)
	uitest.WantText(t, s.row("Text"), "Active has a value only with")

	s.set("Event type", "LAM")
	s.choose(f.types, "lamp")
	s.set("When", "A condition holds")
	f.state.is.field.SetText("state")
	f.state.is.value.SetText("ON")
	f.state.until.value.SetText("off")
	s.tap("Save")
	uitest.WantText(t, s.row("Text"), "under Fire, choose")

	s.set("Text", "Lit")
	s.wantPreview(`state was never "off"`, "No event matched the end.")
	if v.def.types != "lamp" {
		t.Errorf("the types are %q, want the tick to replace the search", v.def.types)
	}

	f.state.until.value.SetText("OFF")
	s.tap("Add condition")
	f.conditions[0].field.SetText("window")
	f.conditions[0].value.SetText("closed")
	s.wantPreview("“Only if” dropped a report that would end the condition")

	s.tap("Save")
	s.TapDialog("Save anyway")
	if !s.closed {
		t.Error("the rule was not saved")
	}
}

func TestSaveWaitsForThePreview(t *testing.T) {
	s, v := newRuleFixture(t)
	v.CreateFor(house, "bell")
	v.def.cooldown = "P5M"
	v.onFormEdit()
	v.submit()
	uitest.WantText(t, v.footer.content, "Trying the rule")
	s.wantPreview("means 150 days")
	uitest.WantText(t, s.Dialog(), "means 150 days")

	s.TapDialog("Cancel")
	v.CreateFor(house, "wrong/+")
	v.submit()
	s.Drain()
	uitest.WantText(t, s.row("Event type"), "is not a wildcard; tick each type")
}

func TestLeavingCancelsSave(t *testing.T) {
	s, v := newRuleFixture(t)
	for _, eventType := range []string{"right", "wrong/+"} {
		v.CreateFor(house, eventType)
		v.submit()
		v.Create(nil)
		s.Drain()
		if list, err := s.Env.Owner.Rules(t.Context()); err != nil || len(list) > 0 || s.Dialog() != nil {
			t.Errorf("%s: rules = %v, %v; dialog = %v", eventType, list, err, s.Dialog())
		}
	}
}
