package reflex

import (
	"bytes"

	"hearth/relay/store"
)

// filter is a set of event types, encoded as JSON strings. A nil filter matches all
// events, an empty one none.
type filter map[string]struct{}

func newFilter(types []string) filter {
	if types == nil {
		return nil
	}
	f := make(filter, len(types))
	for _, name := range types {
		f[string(store.AppendID(nil, name))] = struct{}{}
	}
	return f
}

// eventMarker precedes the event type in an envelope. Actors have no "event" field, so
// the first occurrence is the right one.
var eventMarker = []byte(`,"event":{"type":`)

// matches reports whether an encoded envelope or event frame passes the filter.
func (f filter) matches(envelope []byte) bool {
	if f == nil {
		return true
	}
	at := bytes.Index(envelope, eventMarker)
	if at < 0 || len(f) == 0 {
		return false
	}
	kind := envelope[at+len(eventMarker):]
	_, ok := f[string(kind[:stringEnd(kind, 0)])]
	return ok
}
