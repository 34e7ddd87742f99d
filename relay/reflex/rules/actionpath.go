package rules

import (
	"fmt"
	"slices"
	"strings"
)

// maxActionPaths limits the fields that a dry run looks up in each event.
const maxActionPaths = 20

// actionPath is a top-level field that an action reads. Hooks and the MQTT pipe put a device's
// fields below data, which is easy to forget. A preview cannot show that mistake before an event
// has passed the filter, or for an action other than notify.
type actionPath struct {
	param string // such as text
	field string

	found, foundInData bool
}

func actionPaths(a Action) (paths []*actionPath) {
	if a.Name == "worker" { // its expressions are not evaluated
		return nil
	}

	params := node{v: new(validator), value: a.Params}
	for _, template := range params.templates() {
		read := template.pathsWith("event")
		for _, path := range read {
			field, inEvent := strings.CutPrefix(path, "event.")
			suspect := inEvent && !strings.Contains(field, ".") && !slices.Contains(read, "event.data."+field)
			if suspect && len(paths) < maxActionPaths {
				paths = append(paths, &actionPath{param: strings.Join(template.loc, "."), field: field})
			}
		}
	}
	return paths
}

func (p *actionPath) add(e *Event) {
	p.found = p.found || e.member(p.field) != nil
	if !p.found && !p.foundInData {
		_, p.foundInData, _ = e.field("data." + p.field) // an unreadable field is not found
	}
}

// ActionWarning describes a field that the action reads, but that events have only below data.
// It returns "" if there is no such field.
func (t *Tally) ActionWarning() string {
	for _, p := range t.paths {
		if p.foundInData && !p.found {
			return fmt.Sprintf("the action's %s uses the field %s, which does not exist; write event.data.%s", p.param, formatValue(p.field), excerpt(p.field))
		}
	}
	return ""
}
