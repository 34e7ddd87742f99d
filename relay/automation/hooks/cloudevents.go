package hooks

import (
	"encoding/json/jsontext"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// maxBatch limits the events in a CloudEvents batch, which counts as one request for the
// rate limit.
const maxBatch = 1000

func (c contentType) isCloudEvents() bool {
	return c.media == "application/cloudevents+json" || c.media == "application/cloudevents-batch+json"
}

// splitCloudEvents returns the messages in a structured CloudEvent or a batch.
func splitCloudEvents(body jsontext.Value) (messages []message, err error) {
	if body.Kind() != '[' {
		m, ok := structuredMessage(body)
		if !ok {
			return nil, invalid("invalid CloudEvent: expected a JSON object with a type")
		}
		return []message{m}, nil
	}
	for index, element := range children(body) {
		m, ok := structuredMessage(element)
		switch {
		case !ok:
			return nil, invalid("invalid CloudEvent at index %s: expected a JSON object with a type", index)
		case len(messages) == maxBatch:
			return nil, invalid("the batch has more than %d events: split it", maxBatch)
		}
		messages = append(messages, m)
	}
	return messages, nil
}

// structuredMessage separates a CloudEvent's data from its attributes, so that it maps to the
// same event as in binary mode.
func structuredMessage(event jsontext.Value) (m message, ok bool) {
	var attributes object
	for name, value := range children(event) {
		if (name == "data" || name == "data_base64") && m.data == nil {
			if value.Kind() != 'n' {
				m.data, m.base64 = value, name == "data_base64"
			}
			continue
		}
		attributes.add(name, value)
	}
	m.attributes = attributes.close()
	if m.base64 {
		m.media = field(m.attributes, "datacontenttype")
	}
	return m, field(m.attributes, "type") != ""
}

// binaryAttributes returns the attributes in the ce-* headers as an object, or nil.
func binaryAttributes(header http.Header) []byte {
	const prefix = "Ce-"
	var names []string
	for name := range header {
		if strings.HasPrefix(name, prefix) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	var attributes object
	for _, name := range names {
		attributes.addText(strings.ToLower(name[len(prefix):]), unescape(header.Get(name), url.PathUnescape))
	}
	return attributes.close()
}
