package ruleeditor

import (
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2/theme"

	"hearth/internal/browse"
	"hearth/internal/lazyregexp"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// minIDSamples is the number of events from which a field without a repeated value counts as an
// ID or a timestamp. In fewer events, each device may have reported once.
const minIDSamples = 10

// stateWords are values that describe a device's state, as in "door": "open".
var stateWords = strings.Fields("on off open opened closed true false online offline unavailable unknown ok low high dim dark bright idle")

// stateField matches the fields that commonly say what a device does, and not which device it is.
var stateField = lazyregexp.New(`(?i)(state|status|mode|action|event|method|level|message|text|title|body)$`)

// numeric matches the start of a time, a reading or a version that is written as text.
var numeric = lazyregexp.New(`^(-?\d+[-:.,]\d|-?\d+$)`)

// groupOffer is a row that offers a field for Group by. Without that field, several devices share
// one state, and the report of one device ends the condition of another.
type groupOffer struct {
	field   string // empty if there is no offer
	message *widgets.Paragraph
	button  *widgets.Button
}

func newGroupOffer(f *form, accept func(field string)) *groupOffer {
	o := &groupOffer{message: widgets.NewParagraph("", theme.ColorNameWarning)}
	o.button = widgets.NewButton("Track each separately", func() { accept(o.field) })

	r := f.add("", "", func() bool { return o.field != "" })
	r.control.Add(o.message)
	r.control.Add(widgets.HBoxLeft(o.button))
	return o
}

// update chooses the field to offer. The form must be laid out afterwards.
func (o *groupOffer) update(r *simpleRule, recent *samples) {
	field, count := r.missingGroup(recent)
	o.field = field
	if field != "" {
		o.message.Set(fmt.Sprintf("These events come from %d values of %s. A report from any of them can end the condition.", count, format.ShortenMiddle(field, format.MaxTitleLen)))
	}
}

// missingGroup returns a field by which a state should be grouped, and the number of its values.
// The field is empty if there is none.
func (r *simpleRule) missingGroup(recent *samples) (field string, count int) {
	if !r.isState() {
		return "", 0
	}

	var tested []string
	if !r.state.byType {
		tested = []string{strings.TrimSpace(r.state.is.field), r.state.endField()}
	}

	groups := splitNames(r.groupBy)
	if len(groups) == 0 {
		field, count = recent.deviceField(tested)
		if count > 1 && !r.selectsOneDevice(field) {
			return field, count
		}
	}

	types := r.eventTypes()
	usesType := r.state.byType || slices.Contains(tested, "type") || slices.Contains(groups, "type")
	if len(types) > 1 && !usesType {
		return "type", len(types)
	}
	return "", 0
}

// selectsOneDevice reports whether a condition of the filter fixes the given field, or another field that names a device.
func (r *simpleRule) selectsOneDevice(field string) bool {
	return slices.ContainsFunc(r.conditions, func(c *condition) bool {
		tested := strings.TrimSpace(c.field)
		return c.op == opEqual && (tested == field || browse.NamesDevice(tested))
	})
}

// deviceField returns the field that names the most devices, and their number. It skips the
// excluded fields. Only if no field has a common name for a device, any text field can qualify.
func (s *samples) deviceField(excluded []string) (field string, count int) {
	paths := slices.DeleteFunc(s.paths(), func(path string) bool { return slices.Contains(excluded, path) })
	common := slices.ContainsFunc(paths, func(path string) bool { return browse.NamesDevice(path) && s.countNames(path) > 0 })

	for _, path := range paths {
		if common && !browse.NamesDevice(path) || stateField().MatchString(path) {
			continue
		}
		if n := s.countNames(path); n > count {
			field = path
			count = n
		}
	}
	return field, count
}

// countNames returns the number of distinct names in a field. It returns 0 if the field holds
// states, times, IDs of events, or anything but text.
func (s *samples) countNames(path string) int {
	values := s.fields[path]
	names := make(map[string]bool)
	for _, value := range values {
		var name string
		if !decode(value, &name) || slices.Contains(stateWords, strings.ToLower(name)) {
			return 0
		}
		if !browse.NamesDevice(path) && numeric().MatchString(name) {
			return 0
		}
		names[name] = true
	}

	if len(names) == len(values) && len(values) >= minIDSamples {
		return 0
	}
	return len(names)
}
