package streamlog

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/browse"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// openWide shows an event whose sender follows many other fields.
func openWide(t *testing.T, fields int) fixture {
	var members strings.Builder
	for i := range fields {
		fmt.Fprintf(&members, `"f%d":%d,`, i, i)
	}

	h := screentest.New(t)
	h.Publish(`{"type":"pr","data":{` + members.String() + `"a":{"sender":{"id":1,"idle":2}},"sender":{"login":"bot","id":77}}}`)
	return openLog(h)
}

// enterInto opens a menu by keyboard, and types each text and Enter.
func (s fixture) enterInto(menu *pickerButton, texts ...string) {
	s.Canvas.Focus(menu)
	s.press(fyne.KeySpace)
	s.Canvas.Focused().TypedRune(' ')
	for _, text := range texts {
		test.Type(s.Canvas.Focused(), text)
		s.press(fyne.KeyReturn)
	}
}

func TestReachAFieldByKeyboard(t *testing.T) {
	for fields, typed := range map[int][2]string{
		500:              {"LOGIN send", "sender.id"},
		browse.MaxFields: {" data.sender.login ", "data.sender.id"}, // not listed
	} {
		s := openWide(t, fields)
		s.enterInto(s.columnMenu.pickerButton, typed[0], "f49")
		s.press(fyne.KeyEscape)
		s.enterInto(s.chart.menu.pickerButton, typed[1])
		s.enterInto(s.groupBy.pickerButton, typed[0])

		if got := s.groupRows()[0]; !strings.HasPrefix(got, "bot 1: [77] [bot] [49] ") {
			t.Errorf("among %d fields, the row is %q", fields, got)
		}
		s.wantLines(map[string]int{"bot": 1})
		if s.Dialog() != nil || s.Canvas.Focused() != s.groupBy.pickerButton {
			t.Errorf("the keyboard is at %T", s.Canvas.Focused())
		}
	}
}

func TestOpenMenuKeepsItsHighlight(t *testing.T) {
	s, _ := openClimate(t)
	s.enterInto(s.columnMenu.pickerButton)
	s.press(fyne.KeyPageDown)
	s.Publish(`{"type":"climate","battery":90}`)
	s.Reload()
	uitest.WantText(t, s.Dialog(), "battery")

	s.press(fyne.KeySpace)
	if !slices.Equal(s.state.Columns, []string{"room"}) {
		t.Errorf("the columns are %q", s.state.Columns)
	}
}

func TestMenuRefusesAnImpossiblePath(t *testing.T) {
	s, _ := openClimate(t)
	s.enterInto(s.groupBy.pickerButton, "a\u202eb")
	uitest.WantText(t, s.Dialog(), "Nothing matches.")
	if s.HasView() {
		t.Errorf("the view is %+v", s.state.StreamView)
	}
}

func TestColumnsOfferTheGroupedField(t *testing.T) {
	s := openWide(t, 1)
	s.enterInto(s.groupBy.pickerButton, "sender.login")
	s.enterInto(s.columnMenu.pickerButton, "sender.login")
	if !slices.Equal(s.state.Columns, []string{"data.sender.login"}) {
		t.Errorf("the columns are %q", s.state.Columns)
	}
}
