package rules

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
)

// maxMissingFields limits the fields that one warning names.
const maxMissingFields = 3

// FieldCheck finds the fields that a rule's filter, scope, dedupe or pattern names, but that no event
// has. It is not safe for concurrent use.
type FieldCheck struct {
	unseen   []namedField // the fields that no event has had so far
	required []string     // the paths without which the rule cannot fire
	optional []string     // the paths that the rule tests with exists
}

// namedField is one use of a field in a rule. An event counts for it if the event has one of the
// types, and the fields that the rule tests first. Other events come from other devices.
type namedField struct {
	path    string
	types   typeSet
	after   []string
	negated bool // below Not, which often tests a field that few events have
	inState bool // a missing field makes the test unknown, even below Not

	lackedBy uint64 // position of the last event that counts
	inData   bool   // such an event has the field below data
}

// NewFieldCheck returns an empty check for a rule that [Parse] has returned.
func (r *Rule) NewFieldCheck() *FieldCheck {
	c := new(FieldCheck)
	if r.ofJob { // its reports need no fields
		return c
	}

	place := namedField{types: r.types}
	place.after = c.collect(r.When.Filter, place)
	c.required = slices.Concat(place.after, r.Scope.Fields)

	for _, path := range r.Scope.Fields {
		c.name(path, place)
	}
	if r.When.Dedupe != nil {
		for _, path := range r.When.Dedupe.Key {
			c.name(path, place)
		}
	}

	switch p := r.When.Pattern.(type) {
	case StatePattern:
		place.inState = true
		c.required = append(c.required, c.collect(p.Is, place)...)
		c.collect(p.Until, place)
	case Sequence:
		for _, step := range p.Steps {
			c.required = append(c.required, c.collect(step, place)...)
		}
	}
	return c
}

func (c *FieldCheck) name(path string, place namedField) {
	place.path = path
	c.unseen = append(c.unseen, place)
}

// collect adds the fields of f, and returns the paths without which f cannot match.
func (c *FieldCheck) collect(f Filter, place namedField) (required []string) {
	switch f := f.(type) {
	case Where:
		if f.Op == "exists" {
			c.optional = append(c.optional, f.Field)
		} else {
			c.name(f.Field, place)
		}
		if f.Op != "exists" || f.Value == true {
			return []string{f.Field}
		}
	case All:
		place.types = place.types.intersect(f.types())
		for _, part := range f.Of {
			paths := c.collect(part, place)
			place.after = slices.Concat(place.after, paths)
			required = append(required, paths...)
		}
	case Any:
		for i, part := range f.Of {
			paths := c.collect(part, place)
			if i > 0 {
				paths = slices.DeleteFunc(paths, func(path string) bool { return !slices.Contains(required, path) })
			}
			required = paths
		}
	case Not:
		place.negated = !place.inState
		c.collect(f.Filter, place)
	case CEL:
		root := filterLanguage.parse(f.Expression)
		return c.collect(celFieldTests(root, celOptional(root)), place)
	}
	return required
}

// Add looks for the fields in an envelope whose evaluation has ended at the given stage.
func (c *FieldCheck) Add(e *Envelope, stage Stage) {
	for i := len(c.unseen) - 1; i >= 0 && stage != Own; i-- {
		f := &c.unseen[i]
		switch {
		case !f.counts(e, stage):
		case e.Event.has(f.path):
			c.unseen = slices.Delete(c.unseen, i, i+1)
		default:
			f.lackedBy = e.Seq
			f.inData = f.inData || e.Event.hasInData(f.path)
		}
	}
}

// counts reports whether the field should be in e. A rule without types also sees the events about
// other rules, which count only if they pass its filter.
func (f *namedField) counts(e *Envelope, stage Stage) bool {
	unrelated := !f.types[e.Type]
	if f.types == nil {
		unrelated = stage == Filtered && isAboutRule(e.Type)
	}
	return !unrelated && !slices.ContainsFunc(f.after, func(path string) bool { return path != f.path && !e.Event.has(path) })
}

// has reports whether the event has a field. An unreadable field counts, because it causes a failure.
func (e *Event) has(path string) bool {
	_, found, err := e.field(path)
	return found || err != nil
}

// hasInData reports whether the event has a field below data, where hooks and the MQTT pipe put
// a device's fields. It decodes data only if its text has the name.
func (e *Event) hasInData(path string) bool {
	data := e.member("data")
	name, _, _ := strings.Cut(path, ".")
	return data != nil && bytes.Contains(data.text, []byte(name)) && e.has("data."+path)
}

// Confirm records that the rule has fired or has set a state, so some event had the fields for that.
func (c *FieldCheck) Confirm() {
	c.unseen = slices.DeleteFunc(c.unseen, func(f namedField) bool { return slices.Contains(c.required, f.path) })
}

// Warning describes the first fields that every event has lacked, or returns "".
func (c *FieldCheck) Warning() string {
	var paths, faults []string
	for _, f := range c.unseen {
		isOptional := f.negated || slices.Contains(c.optional, f.path)
		missing := f.inData || f.lackedBy > 0 && !isOptional
		if !missing || slices.Contains(paths, f.path) || len(paths) == maxMissingFields {
			continue
		}

		cure := "check its name and its path, such as data.NAME for a hook"
		if f.inData {
			cure = "the events have " + formatValue("data."+f.path)
		}
		paths = append(paths, f.path)
		faults = append(faults, fmt.Sprintf("event %d: field %s is missing; %s", f.lackedBy, formatValue(f.path), cure))
	}
	return strings.Join(faults, "; ")
}
