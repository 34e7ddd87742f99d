package reflex

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

// commandDecoders maps each command type to its decoder.
var commandDecoders = map[string]func(r *decoder, kind string) any{
	"retry_run": func(r *decoder, kind string) any {
		c := RetryRun{Type: kind}
		r.commandFields(requiredField("run_id", nameValue(&c.RunID, maxID)))
		return c
	},
	"skip_run": func(r *decoder, kind string) any {
		c := SkipRun{Type: kind}
		r.commandFields(requiredField("run_id", nameValue(&c.RunID, maxID)), optionalField("reason", textValue(&c.Reason)))
		return c
	},
	"cancel_run": func(r *decoder, kind string) any {
		c := CancelRun{Type: kind}
		r.commandFields(requiredField("run_id", nameValue(&c.RunID, maxID)), optionalField("reason", textValue(&c.Reason)))
		return c
	},
	"replay_rule": func(r *decoder, kind string) any {
		c := ReplayRule{Type: kind, Mode: Rebuild}
		r.commandFields(requiredField("rule", nameValue(&c.Rule, rules.MaxName)), optionalField("from_seq", uintValue(&c.FromSeq, 0)),
			optionalField("mode", enumValue(&c.Mode, Rebuild, Refire)))
		return c
	},
	"install_rule": func(r *decoder, kind string) any {
		c := InstallRule{Type: kind}
		r.commandFields(requiredField("rule", objectValue(&c.Rule)), optionalField("provenance", objectValue(&c.Provenance)))
		return c
	},
	"update_rule": func(r *decoder, kind string) any {
		c := UpdateRule{Type: kind}
		r.commandFields(requiredField("rule", objectValue(&c.Rule)), optionalField("expected_version", uintValue(&c.ExpectedVersion, 0)),
			optionalField("provenance", objectValue(&c.Provenance)))
		return c
	},
	"archive_rule": func(r *decoder, kind string) any {
		c := ArchiveRule{Type: kind}
		r.commandFields(requiredField("rule", nameValue(&c.Rule, rules.MaxName)), optionalField("expected_version", uintValue(&c.ExpectedVersion, 0)),
			optionalField("reason", textValue(&c.Reason)))
		return c
	},
	"put_schedule": func(r *decoder, kind string) any {
		c := PutSchedule{Type: kind}
		r.commandFields(requiredField("schedule", objectValue(&c.Schedule)))
		return c
	},
	"drop_schedule": func(r *decoder, kind string) any {
		c := DropSchedule{Type: kind}
		r.commandFields(requiredField("schedule", nameValue(&c.Schedule, rules.MaxName)))
		return c
	},
	"acknowledge_dead_letter": func(r *decoder, kind string) any {
		c := AcknowledgeDeadLetter{Type: kind}
		r.commandFields(requiredField("number", uintValue(&c.Number, 1)))
		return c
	},
}

// field describes how to decode one field of an object.
type field struct {
	name     string
	required bool
	read     func(r *decoder, name string)
}

func requiredField(name string, read func(*decoder, string)) field { return field{name, true, read} }

func optionalField(name string, read func(*decoder, string)) field { return field{name, false, read} }

// commandFields is like fields, but skips "type", which the caller has read.
func (r *decoder) commandFields(list ...field) {
	r.fields(append(list, optionalField("type", func(r *decoder, _ string) { r.Value() }))...)
}

// fields decodes the next object and records unknown and missing fields.
func (r *decoder) fields(list ...field) {
	seen := make([]bool, len(list))
	r.Open()
	for r.More() {
		found := r.Name()
		i := slices.IndexFunc(list, func(m field) bool { return m.name == string(found) })
		if i < 0 {
			r.unknown(found)
			continue
		}
		seen[i] = true
		list[i].read(r, list[i].name)
	}
	for i, m := range list {
		if m.required && !seen[i] {
			r.missing(m.name)
		}
	}
}

// nameValue decodes a non-empty string of at most limit characters.
func nameValue(to *string, limit int) func(*decoder, string) {
	return func(r *decoder, name string) {
		s, ok := r.str(limit*utf8.UTFMax, name)
		switch {
		case !ok:
		case s == "":
			r.fail(tooShort, "must not be empty", name)
		case utf8.RuneCountInString(s) > limit:
			r.fail(tooLong, fmt.Sprintf("must be at most %d characters", limit), name)
		case strings.IndexByte(s, 0) >= 0:
			r.fail(badValue, "must not contain NUL", name)
		}
		*to = s
	}
}

// textValue decodes free text or null.
func textValue(to *string) func(*decoder, string) {
	return func(r *decoder, name string) { *to = r.optionalText(name, store.MaxRunText) }
}

// uintValue decodes an integer of at least minimum.
func uintValue(to *uint64, minimum uint64) func(*decoder, string) {
	return func(r *decoder, name string) {
		before := len(r.errs)
		if *to = r.unsigned(name); *to < minimum && len(r.errs) == before {
			r.fail(badRange, fmt.Sprintf("must be at least %d", minimum), name)
		}
	}
}

// enumValue decodes one of two strings.
func enumValue(to *string, one, other string) func(*decoder, string) {
	return func(r *decoder, name string) {
		value := r.Value()
		if value[0] == '"' {
			if s := string(unquoted(value)); s == one || s == other {
				*to = s
				return
			}
		}
		r.fail(badLiteral, fmt.Sprintf("must be %q or %q", one, other), name)
	}
}

// objectValue decodes an object as compact raw JSON that can be embedded in an event.
func objectValue(to *json.RawMessage) func(*decoder, string) {
	return func(r *decoder, name string) {
		r.enter(name, 0)
		defer r.leave()
		if !r.expectObject() {
			return
		}
		start := r.Offset
		end, deep := r.Pack(start)
		switch {
		case deep > 0:
			r.fail(badDepth, tooDeepMessage, endOf(r.Text[start:deep])...)
		case end-start > store.MaxSpec:
			r.fail(tooManyItems, fmt.Sprintf("must be at most %d bytes", store.MaxSpec))
		default:
			*to = r.Text[start:end:end]
		}
	}
}
