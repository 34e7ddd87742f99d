package reflex

import (
	"bytes"
	"strings"

	"hearth/relay/store"

	"github.com/go-json-experiment/json/jsontext"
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
	r, err := newDecoder(body)
	if err != nil {
		return Frame{CommandID: findCommandID(body)}, err
	}
	var f Frame
	if !r.expectObject() {
		return f, r.rejection()
	}
	var hasID, hasCommand bool
	r.Open()
	for r.More() {
		switch name := r.Name(); string(name) {
		case "type":
			r.literal("type", commandType)
		case "command_id":
			hasID = true
			f.CommandID = r.commandID()
		case "command":
			hasCommand = true
			r.enter("command", 0)
			f.Command = r.command()
			r.leave()
		default:
			r.unknown(name)
		}
	}
	if !hasID {
		r.missing("command_id")
	}
	if !hasCommand {
		r.missing("command")
	}
	if err := r.rejection(); err != nil {
		return Frame{CommandID: f.CommandID}, err
	}
	return f, nil
}

// commandID reads a command_id. It returns "" if the ID is invalid.
func (r *decoder) commandID() string {
	id, ok := r.str(MaxCommandID, "command_id")
	switch {
	case !ok:
	case id == "":
		r.fail(tooShort, "must not be empty", "command_id")
	case strings.IndexByte(id, 0) >= 0:
		r.fail(badValue, "must not contain NUL", "command_id")
		return ""
	}
	return id
}

// command reads a command of any type.
func (r *decoder) command() any {
	if !r.expectObject() {
		return nil
	}
	start := r.Offset
	kind, hasType := r.find("type")
	r.Offset = start
	if !hasType {
		r.missing("type")
		r.Value()
		return nil
	}
	if kind[0] == '"' {
		s := string(unquoted(kind))
		if s == publishType {
			return r.publishCommand()
		}
		if read, ok := commandDecoders[s]; ok {
			return read(r, s)
		}
	}
	r.fail(badLiteral, "unknown command", "type")
	r.Value()
	return nil
}

// find returns the raw value of a field of the next object.
func (r *decoder) find(name string) (value []byte, ok bool) {
	r.Open()
	for r.More() {
		found := string(r.Name()) == name
		if value := r.Value(); found {
			return value, true
		}
	}
	return nil, false
}

// findCommandID recovers the command_id from a body with a syntax error elsewhere.
func findCommandID(body []byte) string {
	d := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return ""
	}
	for {
		name, err := d.ReadToken()
		if err != nil || name.Kind() != '"' {
			return ""
		}
		if name.String() != "command_id" {
			if err := d.SkipValue(); err != nil {
				return ""
			}
			continue
		}
		value, err := d.ReadValue()
		if err != nil || value.Kind() != '"' {
			return ""
		}
		if id, err := jsontext.AppendUnquote(nil, value); err == nil && len(id) <= MaxCommandID && bytes.IndexByte(id, 0) < 0 {
			return string(id)
		}
		return ""
	}
}
