// Package sender finds the fields in which events say which device has sent them.
// The warnings about rules, the rule form and the chart all use it.
package sender

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/internal/series"
)

// words lists the last words of the fields that can name a sender. People recognize the values
// of the earlier words more easily.
var words = strings.Fields(`type room door window place area zone location name friendly device sensor
	entity host service topic node id channel endpoint source src serial mac address ieeeaddr model`)

// rank returns the index in words for a dotted path, or -1. The word may have the suffix ID or
// name, as in deviceId.
func rank(path string) int {
	word := strings.ToLower(path[strings.LastIndexAny(path, "._")+1:])
	stem := strings.TrimSuffix(strings.TrimSuffix(word, "id"), "name")
	return slices.Index(words, cmp.Or(stem, word))
}

// exceptions matches the fields that end in one of the words, but vary within one sender: the kind
// of a message, the Wi-Fi channel, and the cause for which a Shelly has switched.
var exceptions = lazyregexp.New(`(?i)((content|message|event)_type|wifi\.channel|:\d+\.source)$`)

// IsField reports whether the field with a dotted path can name a sender.
func IsField(path string) bool { return rank(path) >= 0 && !exceptions().MatchString(path) }

// Identifies is like [IsField], but excludes a type or a model, which several senders can share.
func Identifies(path string) bool {
	return IsField(path) && !slices.Contains([]string{"type", "model"}, words[rank(path)])
}

// IsName reports whether a value can name a sender, which a state such as open cannot.
// The value is text without quotes, or other JSON.
func IsName(value string) bool {
	_, _, isState := series.ParseBoolean([]byte(value))
	return !isState
}

const (
	// These limits keep a sample below 300 kB.
	maxFields  = 16
	maxPathLen = 200
	maxValues  = 500 // of each field

	// fewEvents is the number of events in which each sender may have reported only once.
	fewEvents = 9
)

// Sample collects the values of events in bounded memory. The zero value is an empty sample.
type Sample struct {
	fields []*sampledField
}

// Field is a field that names several senders.
type Field struct {
	Path    string
	Senders int // distinct values, up to 500
	Events  int // events that have the field
}

// isAmong reports whether paths has the field. The event's type stands for fields such as data.type,
// from which a hook can take it.
func (f Field) isAmong(paths []string) bool {
	return slices.Contains(paths, f.Path) || strings.HasSuffix(f.Path, "type") && slices.Contains(paths, "type")
}

// causes matches the fields in which one device often says why or where it has changed, such as
// the action_source_name of a lock and the zone of a phone.
var causes = lazyregexp.New(`(?i)(^|[._])(source|zone)(_?name)?$`)

// SplitsState reports whether a state rule should group by the field. tested has the fields that
// the state reads. Grouping by a cause would separate the end of a state from its start.
func (f Field) SplitsState(tested []string) bool {
	return !f.isAmong(tested) && !causes().MatchString(f.Path)
}

type sampledField struct {
	Field
	hashes   map[uint64]bool
	repeats  int  // events with a value in hashes
	numeric  bool // a value is a number
	excluded bool // a value is not a name
}

var seed = maphash.MakeSeed()

// Add records the value that a field has in one event.
func (s *Sample) Add(path, value string) {
	f := s.field(path)
	if f == nil {
		return
	}

	f.Events++
	switch hash := maphash.String(seed, value); {
	case f.hashes[hash]:
		f.repeats++
	case !IsName(value):
		f.excluded = true
	case f.Senders < maxValues:
		f.hashes[hash] = true
		f.Senders++
		f.numeric = f.numeric || strings.Trim(value, "-.0123456789") == ""
	}
}

// field finds or adds a field. It returns nil if the sample does not collect that field.
func (s *Sample) field(path string) *sampledField {
	for _, f := range s.fields {
		if f.Path == path {
			return f
		}
	}
	if len(s.fields) == maxFields || len(path) > maxPathLen || !IsField(path) {
		return nil
	}

	f := &sampledField{Path: path, hashes: make(map[uint64]bool)}
	s.fields = append(s.fields, f)
	return f
}

// Fields returns the fields with several repeating values. The field with the most values is first.
func (s *Sample) Fields() []Field {
	var found []Field
	for _, f := range s.fields {
		if f.Senders > 1 && f.repeating() && !f.excluded {
			found = append(found, f.Field)
		}
	}

	slices.SortFunc(found, func(a, b Field) int {
		return cmp.Or(b.Senders-a.Senders, rank(a.Path)-rank(b.Path), cmp.Compare(a.Path, b.Path))
	})
	return found
}

// repeating reports whether a quarter of the events repeat a value. A few events need no repeat,
// unless their values could also be readings or the IDs of the events.
func (f *sampledField) repeating() bool {
	ambiguous := f.numeric || words[rank(f.Path)] == "id"
	return 4*f.repeats >= f.Events || f.Events <= fewEvents && !ambiguous
}
