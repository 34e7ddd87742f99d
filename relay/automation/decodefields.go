package automation

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hearth/relay/automation/jsonscan"
	"hearth/relay/store"
)

// field describes how to decode one field of an object.
type field struct {
	name     string
	required bool
	read     func(d *decoder, name string)
}

func requiredField(name string, read func(*decoder, string)) field { return field{name, true, read} }

func optionalField(name string, read func(*decoder, string)) field { return field{name, false, read} }

// commandFields is like fields, but skips "type", which the caller has read.
func (d *decoder) commandFields(list ...field) {
	d.fields(append(list, optionalField("type", func(d *decoder, _ string) { d.Value() }))...)
}

// fields decodes the next object and records unknown and missing fields.
func (d *decoder) fields(list ...field) {
	seen := make([]bool, len(list))
	d.Open()
	for d.More() {
		found := d.Name()
		i := slices.IndexFunc(list, func(m field) bool { return m.name == string(found) })
		if i < 0 {
			d.unknown(found)
			continue
		}
		seen[i] = true
		list[i].read(d, list[i].name)
	}
	for i, m := range list {
		if m.required && !seen[i] {
			d.missing(m.name)
		}
	}
}

// null skips the next value and returns true if it is null.
func (d *decoder) null() bool {
	if d.Peek() != 'n' {
		return false
	}
	d.Value()
	return true
}

// list calls read for each of the first limit elements of the next value, and reports
// whether that is a list. In errors, want names the allowed values and items the elements.
func (d *decoder) list(want string, limit int, items string, read func(i int)) bool {
	if d.Peek() != '[' {
		d.Value()
		d.fail(badList, "must be "+want)
		return false
	}

	d.Open()
	for i := 0; d.More(); i++ {
		if i == limit {
			d.fail(tooManyItems, fmt.Sprintf("must list at most %d %s", limit, items))
			d.SkipRest()
			break
		}
		read(i)
	}
	return true
}

// nameValue decodes a non-empty string of at most limit characters.
func nameValue(to *string, limit int) func(*decoder, string) {
	return func(d *decoder, name string) {
		s, ok := d.str(limit*utf8.UTFMax, name)
		switch {
		case !ok:
		case s == "":
			d.fail(tooShort, "must not be empty", name)
		case utf8.RuneCountInString(s) > limit:
			d.fail(tooLong, fmt.Sprintf("must be at most %d characters", limit), name)
		case strings.IndexByte(s, 0) >= 0:
			d.fail(badValue, "must not contain NUL", name)
		}
		*to = s
	}
}

// idValue decodes an ID or null.
func idValue(to *string) func(*decoder, string) {
	return func(d *decoder, name string) { *to = d.id(name) }
}

// eventValue decodes an event.
func eventValue(to *Event) func(*decoder, string) {
	return func(d *decoder, name string) {
		d.enter(name, 0)
		*to = d.event()
		d.leave()
	}
}

// textValue decodes free text or null.
func textValue(to *string) func(*decoder, string) {
	return func(d *decoder, name string) { *to = d.optionalText(name, store.MaxRunText) }
}

// uintValue decodes an integer of at least minimum.
func uintValue(to *uint64, minimum uint64) func(*decoder, string) {
	return func(d *decoder, name string) {
		before := len(d.errs)
		if *to = d.unsigned(name); *to < minimum && len(d.errs) == before {
			d.fail(badRange, fmt.Sprintf("must be at least %d", minimum), name)
		}
	}
}

// enumValue decodes one of several strings.
func enumValue(to *string, choices ...string) func(*decoder, string) {
	return func(d *decoder, name string) {
		value := d.Value()
		if value[0] == '"' {
			if s := string(jsonscan.Unquote(value)); slices.Contains(choices, s) {
				*to = s
				return
			}
		}
		d.fail(badLiteral, `must be "`+strings.Join(choices, `" or "`)+`"`, name)
	}
}

// objectValue decodes an object as compact raw JSON that can be embedded in an event.
func objectValue(to *json.RawMessage) func(*decoder, string) {
	return func(d *decoder, name string) {
		d.enter(name, 0)
		defer d.leave()
		if !d.expectObject() {
			return
		}
		start := d.Offset
		end, deep := d.Pack(start)
		switch {
		case deep > 0:
			d.fail(badDepth, tooDeepMessage, locOf(jsonscan.PointerAtEnd(d.Text[start:deep]))...)
		case end-start > store.MaxSpec:
			d.fail(tooManyItems, fmt.Sprintf("must be at most %d bytes", store.MaxSpec))
		default:
			*to = d.Text[start:end:end]
		}
	}
}

// secondsValue decodes a duration of 0 to limit seconds.
func secondsValue(to *float64, limit float64) func(*decoder, string) {
	return func(d *decoder, name string) {
		value := d.Value()
		if c := value[0]; c != '-' && (c < '0' || c > '9') {
			d.fail(badFloat, "must be a number", name)
			return
		}
		n, err := strconv.ParseFloat(string(value), 64)
		if err != nil || n < 0 || n > limit {
			d.fail(badRange, fmt.Sprintf("must be between 0 and %.0f seconds", limit), name)
			return
		}
		*to = n
	}
}

// rawValue decodes any value as compact raw JSON that can be embedded in an event.
func rawValue(to *json.RawMessage, limit int) func(*decoder, string) {
	return func(d *decoder, name string) {
		d.Peek()
		start := d.Offset
		end, deep := d.Pack(start)
		switch {
		case deep > 0:
			d.fail(badDepth, tooDeepMessage, name)
		case end-start > limit:
			d.fail(tooLong, fmt.Sprintf("must be at most %d bytes", limit), name)
		default:
			*to = d.Text[start:end:end]
		}
	}
}
