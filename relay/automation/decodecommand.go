package automation

import (
	"bytes"
	"encoding/json/jsontext"
	"strings"

	"hearth/relay/automation/jsonscan"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// MaxCommandID is the maximum length of a command_id in bytes, the same as for event
	// IDs.
	MaxCommandID = maxID

	maxID = store.MaxID
)

// Frame is a decoded command frame.
type Frame struct {
	CommandID string
	Command   any // a PublishCommand, RetryRun, SkipRun, … value, with Type set
}

// DecodeFrame decodes a command frame. It modifies body, and the result aliases it. On
// error, a *Rejection, the frame still has its CommandID if that was readable.
func DecodeFrame(body []byte) (Frame, error) {
	d, err := newDecoder(body)
	if err != nil {
		return Frame{CommandID: findCommandID(body)}, err
	}
	var f Frame
	if !d.expectObject() {
		return f, d.rejection()
	}
	d.fields(
		optionalField("type", func(d *decoder, name string) { d.literal(name, commandType) }),
		requiredField("command_id", func(d *decoder, _ string) { f.CommandID = d.commandID() }),
		requiredField("command", func(d *decoder, name string) {
			d.enter(name, 0)
			f.Command = d.command()
			d.leave()
		}),
	)
	if err := d.rejection(); err != nil {
		return Frame{CommandID: f.CommandID}, err
	}
	return f, nil
}

// commandID reads a command_id. It returns "" if the ID is invalid.
func (d *decoder) commandID() string {
	id, ok := d.str(MaxCommandID, "command_id")
	switch {
	case !ok:
	case id == "":
		d.fail(tooShort, "must not be empty", "command_id")
	case strings.IndexByte(id, 0) >= 0:
		d.fail(badValue, "must not contain NUL", "command_id")
		return ""
	}
	return id
}

// command reads a command of any type.
func (d *decoder) command() any {
	if !d.expectObject() {
		return nil
	}
	start := d.Offset
	kind, hasType := d.find("type")
	d.Offset = start
	if !hasType {
		d.missing("type")
		d.Value()
		return nil
	}
	if kind[0] == '"' {
		s := string(jsonscan.Unquote(kind))
		if read, ok := commandDecoders[s]; ok {
			return read(d, s)
		}
	}
	d.fail(badLiteral, "unknown command", "type")
	d.Value()
	return nil
}

// find returns the raw value of a field of the next object.
func (d *decoder) find(name string) (value []byte, ok bool) {
	d.Open()
	for d.More() {
		found := string(d.Name()) == name
		if value := d.Value(); found {
			return value, true
		}
	}
	return nil, false
}

// findCommandID recovers the command_id from a body with a syntax error elsewhere.
func findCommandID(body []byte) string {
	dec := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if t, err := dec.ReadToken(); err != nil || t.Kind() != '{' {
		return ""
	}
	for {
		name, err := dec.ReadToken()
		if err != nil || name.Kind() != '"' {
			return ""
		}
		if name.String() != "command_id" {
			if err := dec.SkipValue(); err != nil {
				return ""
			}
			continue
		}
		value, err := dec.ReadValue()
		if err != nil || value.Kind() != '"' {
			return ""
		}
		if id, err := jsontext.AppendUnquote(nil, value); err == nil && len(id) <= MaxCommandID && bytes.IndexByte(id, 0) < 0 {
			return string(id)
		}
		return ""
	}
}

// commandDecoders maps each command type to its decoder.
var commandDecoders = map[string]func(d *decoder, kind string) any{
	"publish": func(d *decoder, kind string) any {
		c := PublishCommand{Type: kind}
		d.commandFields(requiredField("event", eventValue(&c.Event)), optionalField("id", idValue(&c.ID)),
			optionalField("correlation_id", idValue(&c.CorrelationID)))
		return c
	},
	"retry_run": func(d *decoder, kind string) any {
		c := RetryRun{Type: kind}
		d.commandFields(requiredField("run_id", nameValue(&c.RunID, maxID)))
		return c
	},
	"skip_run": func(d *decoder, kind string) any {
		c := SkipRun{Type: kind}
		d.commandFields(requiredField("run_id", nameValue(&c.RunID, maxID)), optionalField("reason", textValue(&c.Reason)))
		return c
	},
	"cancel_run": func(d *decoder, kind string) any {
		c := CancelRun{Type: kind}
		d.commandFields(requiredField("run_id", nameValue(&c.RunID, maxID)), optionalField("reason", textValue(&c.Reason)))
		return c
	},
	"replay_rule": func(d *decoder, kind string) any {
		c := ReplayRule{Type: kind, Mode: Rebuild}
		d.commandFields(requiredField("rule", nameValue(&c.Rule, rules.MaxName)), optionalField("from_seq", uintValue(&c.FromSeq, 0)),
			optionalField("mode", enumValue(&c.Mode, Rebuild, Refire, Skip)))
		return c
	},
	"install_rule": func(d *decoder, kind string) any {
		c := InstallRule{Type: kind}
		d.commandFields(requiredField("rule", objectValue(&c.Rule)), optionalField("provenance", objectValue(&c.Provenance)))
		return c
	},
	"update_rule": func(d *decoder, kind string) any {
		c := UpdateRule{Type: kind}
		d.commandFields(requiredField("rule", objectValue(&c.Rule)), optionalField("expected_version", uintValue(&c.ExpectedVersion, 0)),
			optionalField("provenance", objectValue(&c.Provenance)))
		return c
	},
	"archive_rule": func(d *decoder, kind string) any {
		c := ArchiveRule{Type: kind}
		d.commandFields(requiredField("rule", nameValue(&c.Rule, rules.MaxName)), optionalField("expected_version", uintValue(&c.ExpectedVersion, 0)),
			optionalField("reason", textValue(&c.Reason)))
		return c
	},
	"put_schedule": func(d *decoder, kind string) any {
		c := PutSchedule{Type: kind}
		d.commandFields(requiredField("schedule", objectValue(&c.Schedule)))
		return c
	},
	"drop_schedule": func(d *decoder, kind string) any {
		c := DropSchedule{Type: kind}
		d.commandFields(requiredField("schedule", nameValue(&c.Schedule, rules.MaxName)))
		return c
	},
	"acknowledge_dead_letter": func(d *decoder, kind string) any {
		c := AcknowledgeDeadLetter{Type: kind}
		d.commandFields(requiredField("number", uintValue(&c.Number, 1)))
		return c
	},
}
