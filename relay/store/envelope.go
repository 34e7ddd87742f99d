package store

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"strconv"
	"time"
)

// Envelope is an event as it is stored and served (docs/protocol/events.md, "The envelope"). Its
// canonical form is a JSON object without whitespace, with the members in this order. The
// publisher's JSON is preserved byte for byte.
type Envelope struct {
	Seq           uint64
	ID            string
	TS            time.Time // in UTC, to the microsecond
	StreamID      []byte    // a JSON string
	Actor         []byte    // a JSON object
	Causation     []byte    // a JSON object, or null
	CorrelationID []byte    // a JSON string
	Event         []byte    // a JSON object whose first member is "type"
	Type          []byte    // the event's type, a JSON string

	rawID []byte // ID as the original JSON string
}

// The fixed text between the values of an envelope.
const (
	envelopeSeq         = `{"seq":`
	envelopeID          = `,"id":`
	envelopeTS          = `,"ts":"`
	envelopeOrigin      = `",`
	envelopeStream      = `"stream_id":`
	envelopeActor       = `,"actor":`
	envelopeCausation   = `,"causation":`
	envelopeCorrelation = `,"correlation_id":`
	envelopeEvent       = `,"event":`
	envelopeType        = `{"type":`
)

// Timestamp layouts. A zero fraction is omitted.
const (
	wholeSeconds = "2006-01-02T15:04:05Z"
	microseconds = "2006-01-02T15:04:05.000000Z"
)

// AppendTime appends an envelope timestamp: RFC 3339 in UTC, to the microsecond.
func AppendTime(dst []byte, ts time.Time) []byte {
	ts = ts.UTC().Truncate(time.Microsecond)
	if ts.Nanosecond() == 0 {
		return ts.AppendFormat(dst, wholeSeconds)
	}
	return ts.AppendFormat(dst, microseconds)
}

// AppendID appends an event ID as a JSON string.
func AppendID(dst []byte, id string) []byte {
	dst, _ = jsontext.AppendQuote(dst, id) // the error only reports that invalid UTF-8 was replaced
	return dst
}

// AppendEnvelope appends the envelope of an event. id and chain are JSON strings, ts
// comes from AppendTime, origin holds the members stream_id, actor and causation without
// braces, and event is as in [Event].
func AppendEnvelope(dst []byte, seq uint64, id, ts, origin, chain, event []byte) []byte {
	dst = strconv.AppendUint(append(dst, envelopeSeq...), seq, 10)
	dst = append(append(dst, envelopeID...), id...)
	dst = append(append(dst, envelopeTS...), ts...)
	dst = append(append(dst, envelopeOrigin...), origin...)
	dst = append(append(dst, envelopeCorrelation...), chain...)
	dst = append(append(dst, envelopeEvent...), event...)
	return append(dst, '}')
}

// ReadEnvelope parses a trusted envelope. The result aliases data. It checks the
// structure, but scans the values only to find where they end.
func ReadEnvelope(data []byte) (e Envelope, err error) {
	s := envelopeScanner{rest: data}
	s.expect(envelopeSeq)
	e.Seq = s.number()
	s.expect(envelopeID)
	e.rawID = s.value('"')
	s.expect(envelopeTS)
	e.TS = s.time()
	s.expect(envelopeOrigin)
	s.expect(envelopeStream)
	e.StreamID = s.value('"')
	s.expect(envelopeActor)
	e.Actor = s.value('{')
	s.expect(envelopeCausation)
	if e.Causation = []byte("null"); !s.accept("null") {
		e.Causation = s.value('{')
	}
	s.expect(envelopeCorrelation)
	e.CorrelationID = s.value('"')
	s.expect(envelopeEvent)
	if event := s.rest; !s.failed && len(event) > 0 {
		e.Event = event[:len(event)-1]
	}
	s.expect(envelopeType)
	e.Type = s.value('"')
	if s.failed || !bytes.HasSuffix(s.rest, []byte("}}")) {
		return Envelope{}, fmt.Errorf("invalid event envelope: %.80q", data)
	}
	if e.ID, err = Text(e.rawID); err != nil {
		return Envelope{}, fmt.Errorf("invalid envelope ID %.80q: %w", e.rawID, err)
	}
	return e, nil
}

// check validates an untrusted envelope that was read from data. It requires strict JSON
// (RFC 7493) without whitespace, and valid IDs.
func (e *Envelope) check(data []byte) error {
	chain, err := Text(e.CorrelationID)
	switch {
	case err != nil || !ValidID(chain) || !ValidID(e.ID):
		return fmt.Errorf("envelope has an invalid ID %.80q or correlation ID %.80s", e.ID, e.CorrelationID)
	case !isCompactJSON(data) || !jsontext.Value(e.Event).IsValid():
		return fmt.Errorf("envelope %.80q is not valid compact JSON", e.ID)
	}
	return nil
}

// maxDepth is the nesting limit of jsontext.
const maxDepth = 10_000

// envelopeChecker is like [Envelope.check] for a series of envelopes. Most repeat the
// stream, actor and causation of their predecessor, which it does not parse again.
type envelopeChecker struct {
	stream, actor, causation string // of the last valid envelope
}

func (c *envelopeChecker) check(e *Envelope, data []byte) error {
	sameOrigin := c.stream == string(e.StreamID) && c.actor == string(e.Actor) && c.causation == string(e.Causation)
	plainIDs := isPlainID(e.rawID) && isPlainID(e.CorrelationID)
	shallow := len(e.Event) < 2*maxDepth // also within the envelope, as a level takes two bytes
	if sameOrigin && plainIDs && shallow && isCompactJSON(e.Event) {
		return nil
	}

	if err := e.check(data); err != nil {
		return err
	}

	c.stream = string(e.StreamID)
	c.actor = string(e.Actor)
	c.causation = string(e.Causation)
	return nil
}

// isPlainID reports whether a quoted string is a valid ID of ASCII characters without escapes.
func isPlainID(quoted []byte) bool {
	id := quoted[1 : len(quoted)-1]
	for _, c := range id {
		if c < ' ' || c > '~' || c == '\\' {
			return false
		}
	}
	return len(id) > 0 && len(id) <= MaxID
}

func isCompactJSON(data []byte) bool { return jsontext.Value(data).IsValid() && !hasWhitespace(data) }

// hasWhitespace reports whether valid JSON contains whitespace outside strings.
func hasWhitespace(data []byte) bool {
	for at := 0; at < len(data); at++ {
		switch data[at] {
		case '"':
			at += stringSize(data[at:]) - 1
		case ' ', '\t', '\r', '\n':
			return true
		}
	}
	return false
}

// Text unquotes a JSON string.
func Text(value []byte) (string, error) {
	if n := len(value); n >= 2 && value[0] == '"' && value[n-1] == '"' && bytes.IndexByte(value, '\\') < 0 {
		return string(value[1 : n-1]), nil // fast path: no escapes
	}
	text, err := jsontext.AppendUnquote(nil, value)
	return string(text), err
}

// envelopeScanner splits an envelope into its values. It consumes nothing after the first
// failure.
type envelopeScanner struct {
	rest   []byte
	failed bool
}

// accept consumes text if it comes next.
func (s *envelopeScanner) accept(text string) bool {
	if s.failed || len(s.rest) < len(text) || string(s.rest[:len(text)]) != text {
		return false
	}
	s.rest = s.rest[len(text):]
	return true
}

// expect consumes text or fails.
func (s *envelopeScanner) expect(text string) {
	if !s.accept(text) {
		s.failed = true
	}
}

// take consumes size bytes. It fails if size is not positive or exceeds the input.
func (s *envelopeScanner) take(size int) []byte {
	if s.failed || size <= 0 || size > len(s.rest) {
		s.failed = true
		return nil
	}
	taken := s.rest[:size:size]
	s.rest = s.rest[size:]
	return taken
}

// number consumes a position.
func (s *envelopeScanner) number() uint64 {
	size := 0
	for size < len(s.rest) && isDigit(s.rest[size]) {
		size++
	}
	digits := s.take(size)
	n, err := strconv.ParseUint(string(digits), 10, 64)
	if err != nil || digits[0] == '0' {
		s.failed = true
	}
	return n
}

// time consumes a timestamp in either layout.
func (s *envelopeScanner) time() time.Time {
	text := s.take(bytes.IndexByte(s.rest, '"'))
	ts, ok := parseTime(text)
	if !ok {
		s.failed = true
	}
	return ts
}

// parseTime accepts exactly the timestamps that AppendTime writes.
func parseTime(text []byte) (ts time.Time, ok bool) {
	micro := 0
	if hasLayout(text, microseconds) {
		micro = parseDigits(text[20:26])
	}
	if micro == 0 && !hasLayout(text, wholeSeconds) {
		return time.Time{}, false
	}

	month := time.Month(parseDigits(text[5:7]))
	hour := parseDigits(text[11:13])
	minute := parseDigits(text[14:16])
	second := parseDigits(text[17:19])
	ts = time.Date(parseDigits(text[0:4]), month, parseDigits(text[8:10]), hour, minute, second, micro*1000, time.UTC)

	// Date moves a day that does not exist into another month.
	return ts, hour < 24 && minute < 60 && second < 60 && ts.Month() == month
}

// hasLayout reports whether text differs from layout only in the values of its digits.
func hasLayout(text []byte, layout string) bool {
	if len(text) != len(layout) {
		return false
	}
	for i, c := range text {
		if c != layout[i] && (!isDigit(c) || !isDigit(layout[i])) {
			return false
		}
	}
	return true
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// parseDigits parses a short decimal number. The result is undefined for other input.
func parseDigits(text []byte) (n int) {
	for _, d := range text {
		n = 10*n + int(d-'0')
	}
	return n
}

// value consumes a JSON string or object that starts with delim.
func (s *envelopeScanner) value(delim byte) []byte {
	if s.failed || len(s.rest) == 0 || s.rest[0] != delim {
		s.failed = true
		return nil
	}
	if delim == '"' {
		return s.take(stringSize(s.rest))
	}
	depth := 0
	for at := 0; at < len(s.rest); at++ {
		switch s.rest[at] {
		case '"':
			size := stringSize(s.rest[at:])
			if size == 0 {
				return s.take(0)
			}
			at += size - 1
		case '{':
			depth++
		case '}':
			depth--
			if depth == 0 {
				return s.take(at + 1)
			}
		}
	}
	return s.take(0)
}

// stringSize returns the length of the JSON string at the start of b, or 0 if it is
// unterminated.
func stringSize(b []byte) int {
	for at := 1; ; {
		next := bytes.IndexByte(b[at:], '"')
		if next < 0 {
			return 0
		}
		end := at + next
		escapes := 0
		for end-escapes > at && b[end-escapes-1] == '\\' {
			escapes++
		}
		if escapes%2 == 0 {
			return end + 1
		}
		at = end + 1
	}
}
