package browse

import (
	"bytes"
	"time"
)

// These texts locate values in an envelope. No string can contain them, because of their quotes,
// and the relay writes no such member into an actor or a causation.
const (
	timeMember  = `,"ts":"`
	eventMember = `,"event":`
	typeMember  = `{"type":`
)

// locateEvent returns the event in an envelope, and its type as a JSON string. Unlike
// [store.ReadEnvelope], which would take a fifth of a reducer's time, it skips the other members.
func locateEvent(envelope []byte) (event, eventType []byte, ok bool) {
	for rest := envelope; ; rest = rest[1:] {
		i := bytes.IndexByte(rest, '{')
		if i < 0 {
			return nil, nil, false
		}
		rest = rest[i:]

		before := envelope[:len(envelope)-len(rest)]
		value, startsEvent := bytes.CutPrefix(rest, []byte(typeMember))
		if startsEvent && bytes.HasSuffix(before, []byte(eventMember)) && bytes.HasSuffix(value, []byte("}}")) {
			return rest[:len(rest)-1], value[:tokenLen(value)], true
		}
	}
}

// locateTime returns the time in an envelope, or the zero time if that is damaged.
func locateTime(envelope []byte) (t time.Time) {
	_, rest, _ := bytes.Cut(envelope, []byte(timeMember))
	text, _, _ := bytes.Cut(rest, []byte(`"`))
	_ = t.UnmarshalText(text)
	return t
}
