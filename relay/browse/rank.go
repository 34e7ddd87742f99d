package browse

import (
	"bytes"
	"math"
	"slices"
	"strings"
)

// headlines are the fields that describe a record best, in the order of a row. A title comes first,
// so that a note's text does not hide it.
var headlines = [...]string{
	"title", "subject", "summary", "message", "msg", "text", "content", "body",
	"name", "description", "error", "reason", "action",
}

// The first messageCount headlines also count within an object, as a webhook's issue.title does.
const messageCount = 8

// minIDDigits is the length of a long hexadecimal ID. A shorter one, such as a sensor's address, names a device.
const minIDDigits = 20

// Ranks of the fields that come before the headlines.
const (
	passedRank  = -2 // the field has passed a test of the search
	chartedRank = -1
)

// Ranks of the later fields, in the order of a row. The rank of a headline is its index.
const (
	dataRank = len(headlines) + messageCount + 1 + iota // the payload of a bridge or a hook
	otherRank
	relayIDRank // the ID of a firing or a run
	dateRank    // the row has a time of its own
	typeRank    // the row has a type of its own
	lastRank    // a URL or a long hexadecimal ID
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
	case isURL(f.value) || f.quoted && isHexID(f.value):
		return lastRank
	default:
		return rank
	}
}

// headline returns the rank of a field that is a headline, or -1.
func (r Record) headline(f field) int {
	name := r.rowName(f)
	_, member, isNested := bytes.Cut(name, []byte("."))
	if !isNested {
		return indexFold(headlines[:], name)
	}

	i := indexFold(headlines[:messageCount], member)
	if i < 0 || !f.quoted {
		return -1
	}
	return len(headlines) + i
}

// indexFold returns the index of text among words, in any letter case, or -1.
func indexFold(words []string, text []byte) int {
	return slices.IndexFunc(words, func(w string) bool { return bytes.EqualFold(text, []byte(w)) })
}

// isURL reports whether a value is a URL with a host, and no sentence around one.
func isURL(value []byte) bool {
	return bytes.Index(value, []byte("://")) > 0 && bytes.IndexByte(value, ' ') < 0
}

// isHexID reports whether a value is a long hexadecimal number or a UUID.
func isHexID(value []byte) bool {
	return len(value) >= minIDDigits && len(bytes.Trim(value, "0123456789abcdefABCDEF-")) == 0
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
