package hooks

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"mime"
	"net/http"
	"strings"
	"unicode"

	"hearth/internal/escape"
	"hearth/relay/console"
	"hearth/relay/reflex"
	"hearth/relay/store"
)

// message holds the parts of a request that become one event.
type message struct {
	payload
	header     http.Header // nil for a structured CloudEvent, which is self-contained
	query      []byte      // JSON object, or nil
	attributes []byte      // JSON object of CloudEvents attributes, or nil
}

// mapRequest converts a request to events. They do not alias body. Errors are returned as a
// *reflex.Rejection.
func mapRequest(spec *console.HookSpec, header http.Header, query string, body []byte) ([]reflex.NewEvent, error) {
	messages, err := splitRequest(header, query, body)
	if err != nil {
		return nil, err
	}
	events := make([]reflex.NewEvent, len(messages))
	for i := range messages {
		if events[i], err = messages[i].event(spec); err != nil {
			return nil, err
		}
	}
	return events, nil
}

func splitRequest(header http.Header, query string, body []byte) ([]message, error) {
	c := parseContentType(header.Get("Content-Type"))
	p, err := decodePayload(c, body)
	if err != nil {
		return nil, err
	}
	if c.isCloudEvents() {
		return splitCloudEvents(p.data)
	}
	m := message{payload: p, header: header, attributes: binaryAttributes(header)}
	m.query, err = decodeForm(query)
	if m.data == nil {
		m.data, m.query = m.query, nil
	}
	return []message{m}, err
}

func (m *message) event(spec *console.HookSpec) (reflex.NewEvent, error) {
	name := m.find("type", "X-Github-Event", spec.TypeField, spec.TypeHeader)
	id := m.find("id", "X-Github-Delivery", spec.IDField, spec.IDHeader)
	o := make(object, 0, len(m.data)+len(m.attributes)+64)
	o.addText("type", cmp.Or(eventType(name), spec.Type))
	m.addTo(&o)
	o.add("query", m.query)
	o.addText("title", unescape(cmp.Or(m.header.Get("Title"), m.header.Get("X-Title")), titleDecoder.DecodeHeader))
	o.add("cloudevent", m.attributes)
	p, err := reflex.DecodePublication(o.close()) // removes white space and limits nesting
	if err != nil {
		return reflex.NewEvent{}, err
	}
	return reflex.NewEvent{Event: p.Events[0].Event, ID: eventID(id)}, nil
}

// titleDecoder reads RFC 2047, with which senders put non-ASCII text into a header.
var titleDecoder mime.WordDecoder

// find returns the first value that the message has in these places, or "".
func (m *message) find(attribute, standardHeader, path, header string) string {
	return cmp.Or(
		field(m.attributes, attribute), m.header.Get(standardHeader),
		field(m.data, path), field(m.query, path), m.header.Get(header),
	)
}

// eventType makes a sender's type valid. A refusal would lose the event, because the owner
// can rarely change what a sender calls it.
func eventType(name string) string {
	name = strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, name))
	if len(name) > reflex.MaxTypeName {
		name = strings.TrimSpace(escape.Truncate(name, reflex.MaxTypeName))
	}
	if reflex.IsReservedType(name) {
		return "hook." + name
	}
	return name
}

// eventID replaces an invalid ID with its hash, which still detects a redelivery.
func eventID(id string) string {
	if id == "" || store.ValidID(id) {
		return id
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(id)))
}
