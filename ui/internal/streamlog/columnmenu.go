package streamlog

import (
	"fmt"
	"slices"

	"hearth/relay/console"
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
	chartKey    = "chart" // the column that the charted field gets by itself
)

func fieldKey(field string) string { return "." + field }

// columnMenu lets the user choose the columns.
type columnMenu struct {
	*checkMenu
	state   *state
	onError func(error)
	fields  fieldList
	events  bool // the stream holds events
}

func newColumnMenu(s *state, onError func(error)) *columnMenu {
	m := &columnMenu{state: s, onError: onError}
	m.checkMenu = newCheckMenu(m.columnItems, func() {})
	m.Selected = "Columns"
	return m
}

// reset closes and empties the menu for another stream.
func (m *columnMenu) reset(s console.Stream) {
	m.closeMenu()
	m.fields = nil
	m.events = s.Kind == console.KindEvents
}

// columnItems lists the columns that can be hidden, and then the fields.
func (m *columnMenu) columnItems() ([]checkItem, string) {
	s := m.state
	var items []checkItem
	addFixed := func(key, label string) {
		items = append(items, checkItem{key: key, label: label, checked: s.shows(key), toggle: func() { m.toggleFixedColumn(key) }})
	}

	grouped := s.Group != ""
	hasType := !grouped && m.events
	if !grouped {
		addFixed(positionKey, "Position")
	}
	if hasType {
		addFixed(typeKey, "Type")
	}
	addFixed(contentKey, "Content")

	shown := s.fields()
	for _, field := range m.fields.sorted(shown...) {
		checked := slices.Contains(shown, field)
		redundant := field == s.Group || field == typeField && hasType
		if checked || !redundant {
			items = append(items, checkItem{key: fieldKey(field), label: nameLabel(field), checked: checked, toggle: func() { m.toggleColumn(field) }})
		}
	}
	return items, fmt.Sprintf("Choose up to %d fields.", maxChosenColumns)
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
		m.closeMenu() // it would cover the message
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
