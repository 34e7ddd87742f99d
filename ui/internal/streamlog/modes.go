package streamlog

import (
	"slices"

	"hearth/internal/series"
	"hearth/ui/internal/widgets"
)

const onlyChanges = "Only changes"

// groupTitle returns the title of the menu Group by, with the chosen unit, if any.
func groupTitle(unit series.Unit) string {
	if unit == "" {
		return "Group by"
	}
	return "Group by: " + string(unit)
}

// perChoices returns the units of time for the menu Group by.
func (v *View) perChoices() (choices []widgets.Choice) {
	for _, unit := range series.Units {
		choices = append(choices, widgets.Choice{Label: "Per " + string(unit), Checked: unit == v.state.Per, Choose: func() { v.state.choosePer(unit) }})
	}
	return choices
}

// changeChoices returns "Only changes" for the menu Chart. While it is ticked, the menu also offers
// the fields that hold words, which have changes but no line.
func (v *View) changeChoices() []widgets.Choice {
	s := v.state
	choices := []widgets.Choice{{Label: onlyChanges, Checked: s.OnlyChanges, Choose: s.toggleChanges}}
	for _, field := range v.groupBy.fields.sorted() {
		if s.OnlyChanges && field != s.Chart && !slices.Contains(v.chart.menu.fields, field) {
			choices = append(choices, widgets.Choice{Label: nameLabel(field), Name: field, Choose: func() { s.chooseChart(field) }})
		}
	}
	return choices
}
