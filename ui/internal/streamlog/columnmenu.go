package streamlog

import (
	"fmt"
	"slices"

	"hearth/relay/admin"
	"hearth/ui/internal/widgets"
)

// maxChosenColumns limits the fields that the user can make columns. With the charted field, they
// fill the screen of a laptop.
const maxChosenColumns = 8

// Keys of columns, as views.json stores them. A field's key is its name after a dot.
const (
	valueKey    = "value"
	positionKey = "position"
	matchesKey  = "matches"
	timeKey     = "time"
	typeKey     = "type"
	contentKey  = "content"
	numbersKey  = "numbers" // the count, lowest, highest and mean of a group
	chartKey    = "chart"   // the column that the charted field gets by itself
)

func fieldKey(field string) string { return "." + field }

// columnMenu lets the user choose the columns.
type columnMenu struct {
	*pickerButton
	state   *state
	onError func(error)
	fields  fieldList
	first   []string // the fields that had a column when the menu opened
	events  bool     // the stream holds events
}

func newColumnMenu(s *state, onError func(error)) *columnMenu {
	m := &columnMenu{state: s, onError: onError}
	picker := widgets.Picker{Choices: m.columnItems, Other: typedPath(m.toggleColumn), Multiple: true}
	m.pickerButton = newPickerButton(picker, func() { m.first = s.fields() })
	m.Selected = "Columns"
	return m
}

// reset closes and empties the menu for another stream.
func (m *columnMenu) reset(s admin.Stream) {
	m.Close()
	m.fields = nil
	m.first = nil
	m.events = s.Kind == admin.KindEvents
}

// columnItems lists the columns that can be hidden, the chosen fields, and then the other fields.
func (m *columnMenu) columnItems() ([]widgets.Choice, string) {
	s := m.state
	if s.Per != "" {
		return nil, "Hours, days and months have fixed columns."
	}

	var items []widgets.Choice
	addFixed := func(key, label string) {
		items = append(items, widgets.Choice{Label: label, Checked: s.shows(key), Choose: func() { m.toggleFixedColumn(key) }})
	}

	grouped := s.showsGroups()
	hasType := !grouped && m.events
	if !grouped {
		addFixed(positionKey, "Position")
	}
	if hasType {
		addFixed(typeKey, "Type")
	}
	if grouped && s.Chart != "" {
		addFixed(numbersKey, "Numbers")
	}
	addFixed(contentKey, "Content")

	shown := s.fields()
	others := slices.DeleteFunc(m.fields.sorted(shown...), func(field string) bool { return slices.Contains(m.first, field) })
	for _, field := range slices.Concat(m.first, others) {
		checked := slices.Contains(shown, field)
		redundant := field == typeField && hasType
		if checked || !redundant {
			items = append(items, widgets.Choice{Label: nameLabel(field), Name: field, Checked: checked, Choose: func() { m.toggleColumn(field) }})
		}
	}
	return items, fmt.Sprintf("Choose up to %d fields. %s", maxChosenColumns, pathNote)
}

func (m *columnMenu) toggleFixedColumn(key string) {
	m.state.Hidden = toggled(m.state.Hidden, key)
	m.state.changed()
}

// toggleColumn gives a field a column, or removes its column.
func (m *columnMenu) toggleColumn(field string) {
	s := m.state
	shown := slices.Contains(s.fields(), field)
	chosen := slices.Contains(s.Columns, field)
	charted := field == s.Chart
	if !shown && !charted && len(s.Columns) == maxChosenColumns {
		m.Close() // it would cover the message
		m.onError(fmt.Errorf("cannot add the column, because the limit is %d fields; remove another field under “Columns” first", maxChosenColumns))
		return
	}

	if charted {
		s.setShown(chartKey, !shown)
	}
	if chosen || !charted {
		s.Columns = toggled(s.Columns, field)
	}
	s.changed()
}
