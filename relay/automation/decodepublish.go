package automation

import (
	"fmt"

	"hearth/internal/base/cause"
	"hearth/relay/automation/jsonscan"
)

// MaxEvents is the maximum number of events in a publication: about one full body of
// small events.
const MaxEvents = 100_000

// missingTypeMessage explains an object in none of the forms, which is usually another
// program's webhook payload.
const missingTypeMessage = `"type" is missing: an event needs a string, such as {"type": "door.opened"}; ` +
	`to publish any payload unchanged, create a webhook URL with "hearth hooks add"`

// DecodePublication decodes the body of POST events: {"event":…,"id"?},
// {"events":[{"event":…,"id"?}…],"correlation_id"?}, or a bare event, recognized by
// its type. The list can hold bare events too. It modifies body, and the result aliases
// it. Errors are returned as a *Rejection.
func DecodePublication(body []byte) (Publication, error) {
	d, err := newDecoder(body)
	if err != nil {
		return Publication{}, err
	}
	if !d.expectObject() {
		return Publication{}, d.rejection()
	}
	isBare, isSingle, isMany := d.peekForm()
	var p Publication
	switch {
	case isBare:
		p = Publication{Events: []NewEvent{{Event: d.event()}}, form: formBare}
	case isMany:
		p = d.events()
		if d.untyped != "" {
			return p, d.missingType(d.untyped + ": ")
		}
	default:
		p = Publication{Events: []NewEvent{d.newEvent()}, form: formSingle}
		if !isSingle {
			return p, d.missingType("")
		}
	}
	return p, d.rejection()
}

// missingType returns the rejection of an object without a type. Its message starts with prefix.
func (d *decoder) missingType(prefix string) *Rejection {
	return &Rejection{Type: ValidationFailed, Message: prefix + missingTypeMessage, Errors: d.errs, Cause: cause.MissingType}
}

// peekForm reports whether the next object is a bare event, a wrapped event or a list,
// without consuming it.
func (d *decoder) peekForm() (isBare, isSingle, isMany bool) {
	defer func(at int) { d.Offset = at }(d.Offset)
	d.Open()
	for d.More() {
		switch name := d.Name(); string(name) {
		case "type":
			if d.Peek() == '"' {
				return true, false, false
			}
		case "event":
			isSingle = true
		case "events":
			isMany = true
		}
		d.Value()
	}
	return false, isSingle, isMany
}

// events reads a publication in list form.
func (d *decoder) events() (p Publication) {
	d.Open()
	for d.More() {
		switch name := d.Name(); string(name) {
		case "events":
			d.enter("events", 0)
			p.Events, p.bare = d.eventList()
			d.leave()
		case "correlation_id":
			p.CorrelationID = d.id("correlation_id")
		default:
			d.unknown(name)
		}
	}
	return p
}

// eventList reads a list of events, and returns the indexes of the bare events too.
func (d *decoder) eventList() (list []NewEvent, bare []int) {
	list = []NewEvent{}
	d.list("a list", MaxEvents, "events", func(i int) {
		d.enter("", i)
		e, isBare := d.listItem(i)
		d.leave()

		list = append(list, e)
		if isBare {
			bare = append(bare, i)
		}
	})
	return list, bare
}

// listItem reads the bare or wrapped event at an index.
func (d *decoder) listItem(index int) (e NewEvent, isBare bool) {
	if !d.expectObject() {
		return NewEvent{}, false
	}

	isBare, isWrapped, _ := d.peekForm()
	if isBare {
		return NewEvent{Event: d.event()}, true
	}

	if !isWrapped && d.untyped == "" {
		d.untyped = fmt.Sprintf("events.%d", index)
	}
	return d.newEvent(), false
}

// newEvent reads an event with its optional ID.
func (d *decoder) newEvent() (e NewEvent) {
	hasEvent := false
	d.Open()
	for d.More() {
		switch name := d.Name(); string(name) {
		case "event":
			hasEvent = true
			d.enter("event", 0)
			e.Event = d.event()
			d.leave()
		case "id":
			e.ID = d.id("id")
		default:
			d.unknown(name)
		}
	}
	if !hasEvent {
		d.missing("event")
	}
	return e
}

func (d *decoder) event() Event {
	if !d.expectObject() {
		return Event{}
	}
	object, kind, deep := d.CompactEvent()
	switch {
	case deep != "":
		d.fail(badDepth, tooDeepMessage, locOf(deep)...)
	case kind == nil:
		d.missing("type")
	case kind[0] != '"':
		d.fail(badString, "must be a string", "type")
	default:
		name := string(jsonscan.Unquote(kind))
		d.checkTypeName(name, "type")
		return Event{Type: name, JSON: object}
	}
	return Event{}
}
