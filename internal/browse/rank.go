package browse

import (
	"bytes"
	"math"
	"slices"
	"strings"
)

// headlines are the fields that describe a record best, in the order of a row. Those that are usually
// short come first, so that a note's text does not hide its title.
var headlines = [...]string{"title", "subject", "summary", "name", "message", "text", "description", "error", "reason"}

// Ranks of fields, in the order of a row. The rank of a headline is its index.
const (
	dataRank = len(headlines) + iota // the payload of a bridge or a hook
	otherRank
	relayIDRank // the ID of a firing or a run
	dateRank    // the row has a time of its own
	typeRank    // the row has a type of its own
)

// rank returns the rank of a field of r. The elements of a list share a rank, and so keep their order.
func (r Record) rank(f field) int {
	rank := otherRank
	if root, _, _ := bytes.Cut(f.path, []byte(".")); r.isEvent() && string(root) == "data" {
		rank = dataRank
	}

	_, isDate := parseDate(f.value)
	switch headline := r.headline(f); {
	case f.inList:
		return rank
	case r.repeatsType(f.value):
		return typeRank
	case headline >= 0:
		return headline
	case isDate || r.repeatsTime(f.value):
		return dateRank
	case rank == otherRank && bytes.HasSuffix(f.path, []byte("_id")) && r.isRelayEvent():
		return relayIDRank
	default:
		return rank
	}
}

// headline returns the index of a field in headlines, or -1.
func (r Record) headline(f field) int {
	name := f.path
	if r.isEvent() {
		name = bytes.TrimPrefix(name, []byte("data."))
	}
	return slices.IndexFunc(headlines[:], func(h string) bool { return bytes.EqualFold(name, []byte(h)) })
}

// repeatsType reports whether a value is the type, or some levels of an MQTT topic. A reading is no
// repetition, although the topic relay/0 may report 0.
func (r Record) repeatsType(value []byte) bool {
	if len(value) > len(r.Type) {
		return false
	}
	_, _, isReading := chartValue(value)
	return !isReading && strings.Contains("/"+r.Type+"/", "/"+string(value)+"/")
}

// repeatsTime reports whether a value is within a day of the record's Unix time, in seconds or milliseconds.
func (r Record) repeatsTime(value []byte) bool {
	const day = 24 * 60 * 60
	n, ok := parseNumber(value)
	seconds := float64(r.Time.Unix())
	return ok && min(math.Abs(n-seconds), math.Abs(n/1000-seconds)) < day
}
