package rules

import (
	"fmt"
	"slices"
	"strings"
)

// maxUsedFields limits the fields that a dry run looks up in each event.
const maxUsedFields = 40

// usedField is a field that the action reads. A dry run looks for it before the
// filter's tests, because a rule for a rare event has no firing that could show a wrong name.
type usedField struct {
	path  string
	param string // of the action, such as text

	found       bool
	foundInData bool // hooks and the MQTT pipe put a device's fields below data
}

func (r *Rule) usedFields() (fields []*usedField) {
	if r.ofJob || r.Then.Name == "worker" { // a worker's expressions are not evaluated
		return nil
	}

	params := node{v: new(validator), value: r.Then.Params}
	for _, template := range params.templates() {
		read := template.pathsWith("event")
		for _, variable := range read {
			path, inEvent := strings.CutPrefix(variable, "event.")
			if inEvent && !slices.Contains(read, "event.data."+path) && len(fields) < maxUsedFields {
				fields = append(fields, &usedField{path: path, param: strings.Join(template.loc, ".")})
			}
		}
	}
	return fields
}

// add looks for the field in an event. An unreadable field is not found.
func (f *usedField) add(e *Event) {
	if !f.found {
		_, f.found, _ = e.field(f.path)
	}
	if !f.found && !f.foundInData {
		_, f.foundInData, _ = e.field("data." + f.path)
	}
}

// ActionWarning describes a field that the action reads, but that events have only below data.
// It returns "" if there is no such field.
func (t *Tally) ActionWarning() string {
	for _, f := range t.fields {
		if f.foundInData && !f.found {
			return fmt.Sprintf("the action's %s uses the field %s, which does not exist; write event.data.%s", f.param, formatValue(f.path), excerpt(f.path))
		}
	}
	return ""
}

// describeAbsentField names the first field that no event has, unless a failure or a warning does.
// The awaited event may still have that field.
func (t *Tally) describeAbsentField() []string {
	i := slices.IndexFunc(t.fields, func(f *usedField) bool { return !f.found })
	reported := t.failed > 0 || t.ActionWarning() != "" || t.filter.passed > 0 && t.rule.Then.Name == "notify"
	if i < 0 || t.relevant == 0 || reported {
		return nil
	}

	return []string{fmt.Sprintf("No event of the rule's types has the field %s, which the action's %s uses.", formatValue(t.fields[i].path), t.fields[i].param)}
}
