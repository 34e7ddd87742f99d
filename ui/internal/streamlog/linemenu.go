package streamlog

import (
	"cmp"
	"fmt"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/widgets"
)

// lineMenu lets the user choose the groups that a chart draws.
type lineMenu struct {
	widgets.Picker
	state  *state
	button *widgets.Clickable // is drawn behind the legend's names; hidden unless the chart has groups
	groups []browse.Group
	order  []admin.GroupKey // of the open menu, which only grows at its end

	names map[admin.GroupKey]string // of the kept groups, for a search that leaves them out
}

func newLineMenu(s *state) *lineMenu {
	m := &lineMenu{state: s, names: map[admin.GroupKey]string{}}
	m.Picker = widgets.Picker{Choices: m.choices, Multiple: true}
	m.button = widgets.NewClickable(widgets.VBox(0), m.open)
	m.button.Hide()
	return m
}

func (m *lineMenu) open() {
	widgets.WindowOf(m.button).Canvas().Focus(m.button) // the keyboard returns here
	m.order = tickedLines(m.state.ChartLines)
	m.ShowBelow(m.button)
}

// set lists the groups of a chart. A chart without groups closes the menu, which can list decrypted names.
func (m *lineMenu) set(s chartSnapshot) {
	if m.button.Visible() && !s.grouped {
		m.Close()
		widgets.UnfocusWithin(m.button)
	}

	for _, g := range s.groups {
		if slices.Contains(m.state.Lines, g.Key) {
			m.names[g.Key] = groupLabel(g, m.state.Group)
		}
	}

	m.groups = s.groups
	m.button.Hidden = !s.grouped
	m.Update()
}

// choices lists the ticked groups, and then the other groups that have values.
func (m *lineMenu) choices() ([]widgets.Choice, string) {
	listed := map[admin.GroupKey]bool{}
	for _, key := range m.order {
		listed[key] = true
	}

	groups := map[admin.GroupKey]browse.Group{}
	for _, g := range m.groups {
		groups[g.Key] = g
		if g.Charted != 0 && !listed[g.Key] {
			m.order = append(m.order, g.Key)
		}
	}

	var choices []widgets.Choice
	for i, key := range m.order {
		if g, ok := groups[key]; ok {
			choices = append(choices, m.newChoice(g, groupLabel(g, m.state.Group)))
		} else if slices.Contains(m.state.Lines, key) { // a view keeps only the hash of a value, so the name can be unknown
			name := cmp.Or(m.names[key], fmt.Sprint("Kept line ", i+1))
			choices = append(choices, m.newChoice(browse.Group{Key: key}, name))
		}
	}
	return choices, fmt.Sprintf("Choose up to %d lines.", browse.MaxLines)
}

func (m *lineMenu) newChoice(g browse.Group, name string) widgets.Choice {
	c := widgets.Choice{Label: name, Name: name, Checked: isTicked(m.state.ChartLines, g.Key), Choose: func() { m.toggle(g.Key) }}
	_, borrows := m.state.Borrowers[g.Key]
	switch {
	case g.Charted == 0:
		c.Label += " (no values)"
	case borrows:
		c.Label += " (drawn for now)"
	}
	return c
}

func (m *lineMenu) toggle(key admin.GroupKey) {
	lines, ok := toggleLine(m.state.ChartLines, key)
	if !ok {
		m.Refuse(fmt.Sprintf("%d groups are ticked already. Untick one first.", browse.MaxLines))
		return
	}

	m.state.ChartLines = lines
	m.state.changed()
}
