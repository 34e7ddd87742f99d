package hooks

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// gitHubEvent is the header with the event type of GitHub and Gitea.
const gitHubEvent = "X-Github-Event"

// maxWithCopies is the largest event, in bytes, that repeats its body in another form. A type's
// schema cannot validate a larger one.
const maxWithCopies = 2 << 20

// request holds the parts of an HTTP request that determine its events.
type request struct {
	signal    signal
	header    http.Header
	query     string
	body      []byte
	truncated bool // body is the end of a longer one
	noCopies  bool // omit the other forms of the body
}

// message holds the parts of a request that become one event.
type message struct {
	payload
	header     http.Header // nil for a structured CloudEvent, which is self-contained
	query      []byte      // JSON object, or nil
	attributes []byte      // JSON object of CloudEvents attributes, or nil

	originalQuery []byte // the query as sent, if the field query has replaced some of its bytes
}

// mapRequest converts a request to events. They do not alias its body. Errors are returned as
// a *automation.Rejection.
func mapRequest(spec *admin.HookSpec, r *request) ([]automation.NewEvent, error) {
	messages, err := splitRequest(r)
	if err != nil {
		return nil, err
	}
	events := make([]automation.NewEvent, len(messages))
	for i := range messages {
		if events[i], err = messages[i].event(spec, r); err != nil {
			return nil, err
		}
	}
	return events, nil
}

func splitRequest(r *request) ([]message, error) {
	c := parseContentType(r.header.Get("Content-Type"))
	p, err := decodePayload(c, r.body)
	if err != nil {
		return nil, err
	}
	if c.isCloudEvents() && !p.invalid {
		messages, err := splitCloudEvents(p.data)
		if err != nil || len(messages)*len(p.original) <= maxBody {
			for i := range messages {
				messages[i].original = p.original
			}
			return messages, err
		}
		p = binaryPayload(c, p.original) // too large to repeat in each event
	}

	if c.media == formType && r.header.Get(gitHubEvent) != "" && p.embedded != nil {
		p.source = nil // a third copy
	}

	query, err := decodeForm("", r.query)
	m := message{payload: p, header: r.header, query: query.data, attributes: binaryAttributes(r.header)}
	if m.data == nil {
		m.payload = query
		m.query = nil
	} else {
		m.originalQuery = query.original
	}
	return []message{m}, err
}

func (m *message) event(spec *admin.HookSpec, r *request) (automation.NewEvent, error) {
	name := m.find("type", gitHubEvent, spec.TypeField, spec.TypeHeader)
	name = r.signal.eventType(cmp.Or(eventType(name), spec.Type))

	id := m.find("id", "X-Github-Delivery", spec.IDField, spec.IDHeader)
	if strings.Contains(id, replacement) { // different IDs would pass for duplicates
		id = hashID(id + r.query + string(r.body))
	}
	id = r.signal.eventID(id)

	o := m.open(name, m.payload, r)
	if !r.noCopies {
		if event, ok := m.withCopies(o); ok {
			return automation.NewEvent{Event: event, ID: id}, nil
		}
	}

	p, err := automation.DecodePublication(o.close()) // removes white space and limits nesting
	if err == nil && m.original != nil {
		c := parseContentType(r.header.Get("Content-Type"))
		o = m.open(name, binaryPayload(c, m.original), r)
		p, err = automation.DecodePublication(o.close())
	}
	if err != nil {
		depthErr := checkDepth(m.data) // the event's own limit is one level more than the sender's
		return automation.NewEvent{}, cmp.Or(depthErr, err)
	}
	return automation.NewEvent{Event: p.Events[0].Event, ID: id}, nil
}

// open returns an open event of the type name, with the data of p.
func (m *message) open(name string, p payload, r *request) object {
	o := make(object, 0, len(p.data)+len(m.attributes)+64)
	o.addText("type", name)
	o.add("exit_status", r.signal.exitStatus)
	p.addTo(&o)
	if r.truncated {
		o.add("truncated", []byte("true"))
	}
	o.add("query", m.query)
	o.addText("title", unescape(cmp.Or(m.header.Get("Title"), m.header.Get("X-Title")), titleDecoder.DecodeHeader))
	o.add("cloudevent", m.attributes)
	return o
}

// withCopies completes the open event o with the other forms of the body. While the event is too
// large or too deep, it omits the last of them. It fails if none is left. It does not change o.
func (m *message) withCopies(o object) (_ automation.Event, ok bool) {
	hasOriginal := m.original != nil || m.originalQuery != nil
	if !hasOriginal && m.source == nil && m.embedded == nil {
		return automation.Event{}, false
	}

	start := len(o)
	o = slices.Clone(o)
	o.addText("body_base64", base64.StdEncoding.EncodeToString(m.original))
	o.addText("query_base64", base64.StdEncoding.EncodeToString(m.originalQuery))
	afterOriginal := len(o)
	o.addText("body", string(m.source))
	afterSource := len(o)
	o.add("payload", m.embedded)

	for _, end := range slices.Compact([]int{len(o), afterSource, afterOriginal}) {
		if end == start {
			break
		}

		shorter := slices.Clone(o[:end]) // decoding changes it
		p, err := automation.DecodePublication(shorter.close())
		if err == nil && len(p.Events[0].Event.JSON) <= maxWithCopies {
			return p.Events[0].Event, true
		}
	}
	return automation.Event{}, false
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
	if len(name) > automation.MaxTypeName {
		name = strings.TrimSpace(escape.Truncate(name, automation.MaxTypeName))
	}
	if store.IsReservedType(name) {
		return "hook." + name
	}
	return name
}

// eventID replaces an invalid ID with its hash, which still detects a redelivery.
func eventID(id string) string {
	if store.ValidID(id) {
		return id
	}
	return hashID(id)
}

func hashID(id string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(id))) }
