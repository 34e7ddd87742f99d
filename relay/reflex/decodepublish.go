package reflex

import "fmt"

const publishType = "publish"

// MaxEvents is the maximum number of events in a publication: about one full body of
// small events.
const MaxEvents = 100_000

// DecodePublication decodes the body of POST events: {"event":…,"id"?},
// {"events":[{"event":…,"id"?}…],"correlation_id"?}, or a bare event, recognized by
// its type. It modifies body, and the result aliases it. Errors are returned as a
// *Rejection.
func DecodePublication(body []byte) (Publication, error) {
	r, err := newDecoder(body)
	if err != nil {
		return Publication{}, err
	}
	if !r.expectObject() {
		return Publication{}, r.rejection()
	}
	isBare, isMany := r.peekForm()
	var p Publication
	switch {
	case isBare:
		p = Publication{Events: []NewEvent{{Event: r.event()}}, form: formBare}
	case isMany:
		p = r.events()
	default:
		p = Publication{Events: []NewEvent{r.newEvent()}, form: formSingle}
	}
	return p, r.rejection()
}

// peekForm reports whether the next object is a bare event or a list, without consuming
// it.
func (r *decoder) peekForm() (isBare, isMany bool) {
	defer func(at int) { r.Offset = at }(r.Offset)
	r.Open()
	for r.More() {
		switch name := r.Name(); string(name) {
		case "type":
			if r.Peek() == '"' {
				return true, false
			}
		case "events":
			isMany = true
		}
		r.Value()
	}
	return false, isMany
}

// events reads a publication in list form.
func (r *decoder) events() (p Publication) {
	r.Open()
	for r.More() {
		switch name := r.Name(); string(name) {
		case "events":
			r.enter("events", 0)
			p.Events = r.eventList()
			r.leave()
		case "correlation_id":
			p.CorrelationID = r.id("correlation_id")
		default:
			r.unknown(name)
		}
	}
	return p
}

func (r *decoder) eventList() []NewEvent {
	if r.Peek() != '[' {
		r.Value()
		r.fail(badList, "must be a list")
		return nil
	}
	list := []NewEvent{}
	r.Open()
	for r.More() {
		if len(list) == MaxEvents {
			r.fail(tooManyItems, fmt.Sprintf("must list at most %d events", MaxEvents))
			r.SkipRest()
			break
		}
		r.enter("", len(list))
		var e NewEvent
		if r.expectObject() {
			e = r.newEvent()
		}
		list = append(list, e)
		r.leave()
	}
	return list
}

// newEvent reads an event with its optional ID.
func (r *decoder) newEvent() (e NewEvent) {
	hasEvent := false
	r.Open()
	for r.More() {
		switch name := r.Name(); string(name) {
		case "event":
			hasEvent = true
			r.enter("event", 0)
			e.Event = r.event()
			r.leave()
		case "id":
			e.ID = r.id("id")
		default:
			r.unknown(name)
		}
	}
	if !hasEvent {
		r.missing("event")
	}
	return e
}

// publishCommand reads a command that publishes.
func (r *decoder) publishCommand() PublishCommand {
	c := PublishCommand{Type: publishType}
	has := false
	r.Open()
	for r.More() {
		switch name := r.Name(); string(name) {
		case "type":
			r.Value() // known
		case "event":
			has = true
			r.enter("event", 0)
			c.Event = r.event()
			r.leave()
		case "id":
			c.ID = r.id("id")
		case "correlation_id":
			c.CorrelationID = r.id("correlation_id")
		default:
			r.unknown(name)
		}
	}
	if !has {
		r.missing("event")
	}
	return c
}

func (r *decoder) event() Event {
	if !r.expectObject() {
		return Event{}
	}
	object, kind, deep := r.CompactEvent()
	switch {
	case deep != nil:
		r.fail(badDepth, tooDeepMessage, deep...)
	case kind == nil:
		r.missing("type")
	case kind[0] != '"':
		r.fail(badString, "must be a string", "type")
	default:
		name := string(unquoted(kind))
		r.checkTypeName(name, "type")
		return Event{Type: name, JSON: object}
	}
	return Event{}
}
