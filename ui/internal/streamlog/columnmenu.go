package streamlog

import (
	"fmt"
	"slices"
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

// columnMenu holds the user's choice of columns. Its lists are replaced instead of changed.
type columnMenu struct {
	*checkMenu
	fields fieldList
	chosen []string // fields, in the order of their choice
	hidden []string // keys
}

// set applies a kept view, which someone may have edited.
func (m *columnMenu) set(chosen, hidden []string) {
	m.hidden = hidden
	m.chosen = nil
	for _, field := range chosen {
		if field != "" && len(m.chosen) < maxChosenColumns && !slices.Contains(m.chosen, field) {
			m.chosen = append(m.chosen, field)
		}
	}
}

// reset closes and empties the menu, which can list decrypted names.
func (m *columnMenu) reset() {
	m.closeMenu()
	m.fields = nil
	m.set(nil, nil)
}

func (m *columnMenu) shows(key string) bool { return !slices.Contains(m.hidden, key) }

func (m *columnMenu) setShown(key string, shown bool) {
	if m.shows(key) != shown {
		m.hidden = toggled(m.hidden, key)
	}
}

// fieldColumns returns the fields that have a column: the charted field, and then the chosen fields.
func (v *View) fieldColumns() []string {
	m := v.columnMenu
	charted := v.chart.menu.field
	if charted == "" || !m.shows(chartKey) || slices.Contains(m.chosen, charted) {
		return m.chosen
	}
	return append([]string{charted}, m.chosen...)
}

// columnItems lists the columns that can be hidden, and then the fields.
func (v *View) columnItems() ([]checkItem, string) {
	m := v.columnMenu
	var items []checkItem
	addFixed := func(key, label string) {
		items = append(items, checkItem{key: key, label: label, checked: m.shows(key), toggle: func() { v.toggleFixedColumn(key) }})
	}

	grouped := v.groupBy.field != ""
	hasType := !grouped && v.kind == Events
	if !grouped {
		addFixed(positionKey, "Position")
	}
	if hasType {
		addFixed(typeKey, "Type")
	}
	addFixed(contentKey, "Content")

	shown := v.fieldColumns()
	for _, field := range m.fields.sorted(shown...) {
		checked := slices.Contains(shown, field)
		redundant := field == v.groupBy.field || field == typeField && hasType
		if checked || !redundant {
			items = append(items, checkItem{key: fieldKey(field), label: nameLabel(field), checked: checked, toggle: func() { v.toggleColumn(field) }})
		}
	}
	return items, fmt.Sprintf("Choose up to %d fields.", maxChosenColumns)
}

func (v *View) toggleFixedColumn(key string) {
	v.columnMenu.hidden = toggled(v.columnMenu.hidden, key)
	v.applyColumns()
}

// toggleColumn gives a field a column, or removes its column.
func (v *View) toggleColumn(field string) {
	m := v.columnMenu
	shown := slices.Contains(v.fieldColumns(), field)
	chosen := slices.Contains(m.chosen, field)
	charted := field == v.chart.menu.field
	if !shown && !charted && len(m.chosen) == maxChosenColumns {
		m.closeMenu() // it would cover the message
		v.showError(fmt.Errorf("cannot add the column, because the limit is %d fields; remove another field under “Columns” first", maxChosenColumns))
		return
	}

	if charted {
		m.setShown(chartKey, !shown)
	}
	if chosen || !charted {
		m.chosen = toggled(m.chosen, field)
	}
	v.applyColumns()
}

// manyGroups is the number of groups above which a summary may lack their entries. A new scan is then
// faster than a request for each entry.
const manyGroups = 1000

// applyColumns shows the chosen columns.
func (v *View) applyColumns() {
	fields := v.fieldColumns()
	groups := v.listing.groups
	switch {
	case slices.Equal(fields, v.listing.fields):
	case groups != nil && groups.latest.values > manyGroups:
		v.rescan()
	default:
		v.listing.setFields(fields)
	}

	v.note = ""
	v.applyOrder()
	v.columnMenu.update()
	v.keepView()
	v.render()
}
