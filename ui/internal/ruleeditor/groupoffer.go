package ruleeditor

import (
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/automation/sender"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// groupOffer is a row that offers to change Group by. Without the right field, several devices
// share one state, and the report of one device ends the condition of another.
type groupOffer struct {
	change  regrouping
	message *widgets.Paragraph
	button  *widgets.Button
}

// regrouping is a change to the fields of Group by.
type regrouping struct {
	keep, drop []string
	add        string // may be empty
	senders    int    // the number of values of add
}

func newGroupOffer(f *form, accept func(regrouping)) *groupOffer {
	o := &groupOffer{message: widgets.NewParagraph("", theme.ColorNameWarning)}
	o.button = widgets.NewButton("", func() { accept(o.change) })

	r := f.add("", "", func() bool { return o.change.add != "" || len(o.change.drop) > 0 })
	r.control.Add(o.message)
	r.control.Add(widgets.HBoxLeft(o.button))
	return o
}

// update chooses the change to offer. The form must be laid out afterwards. If the user has
// edited Group by, an unfinished name there must not make the row appear.
func (o *groupOffer) update(r *simpleRule, recent *samples, edited bool) {
	g := r.regrouping(recent)
	if edited && g.add == "" {
		g.drop = nil
	}
	o.change = g

	var message string
	label := "Remove from Group by"
	if g.add != "" {
		message = fmt.Sprintf("These events come from %d values of %s. A report from any of them can end the condition. ", g.senders, format.ShortenMiddle(g.add, format.MaxTitleLen))
		label = "Track each separately"
	}
	if len(g.drop) > 0 {
		message += fmt.Sprintf("Group by needs %s, which no recent event has.", format.ShortenMiddle(strings.Join(g.drop, " and "), format.MaxLineLen))
	}
	o.message.Set(strings.TrimSpace(message))
	o.button.SetText(label)
}

// regrouping returns the change that gives each sender its own state.
func (r *simpleRule) regrouping(recent *samples) (g regrouping) {
	if !r.isState() {
		return g
	}

	// The samples say nothing about the rule's events if they lack a field that selects those events.
	unrelated := slices.ContainsFunc(r.conditions, func(c *condition) bool { return recent.lacks(strings.TrimSpace(c.field)) })
	for _, field := range splitNames(r.groupBy) {
		if recent.lacks(field) && !unrelated {
			g.drop = append(g.drop, field)
		} else {
			g.keep = append(g.keep, field)
		}
	}

	g.add, g.senders = r.missingGroup(g.keep, recent)
	return g
}

// missingGroup returns a field by which a state should be grouped, and the number of its values.
// The field is empty if there is none.
func (r *simpleRule) missingGroup(groups []string, recent *samples) (field string, count int) {
	tested := []string{strings.TrimSpace(r.state.is.field), r.state.endField()}
	if r.state.byType {
		tested = []string{"type"}
	} else if tested[0] != tested[1] { // another kind of device may end the condition
		tested = append(tested, "type")
	}

	if types := r.eventTypes(); len(types) > 1 && !slices.Contains(slices.Concat(tested, groups), "type") {
		field, count = "type", len(types)
	}
	if len(groups) > 0 || slices.ContainsFunc(r.conditions, (*condition).selectsSender) {
		return field, count
	}

	for _, f := range recent.senders.Fields() {
		inEveryEvent := f.Events == recent.events
		if f.Senders > count && inEveryEvent && f.SplitsState(tested) {
			return f.Path, f.Senders
		}
	}
	return field, count
}

// selectsSender reports whether c passes only the events of one sender.
func (c *condition) selectsSender() bool {
	return c.op == opEqual && sender.Identifies(strings.TrimSpace(c.field)) && sender.IsName(c.value)
}
