package ruleeditor

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin"
	"hearth/relay/automation/sender"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// Limits on the events that fields are suggested from. Their senders choose their size.
const (
	maxSamples    = 20
	maxSampleSize = 256 << 10 // bytes
	maxFields     = 1000
	maxFieldDepth = 8
)

// source is a choice for the stream field.
type source struct {
	label     string
	stream    admin.StreamRef
	eventType string // the latest or default type of a hook; empty for a stream
}

// loadSources lists the hooks, then the event streams, then the system streams.
func loadSources(env *shell.Env, onLoaded func([]source)) {
	env.RunAsync(func(ctx context.Context) (func(), error) {
		var list []source
		hooks, _ := env.Owner.ListHooks(ctx) // suggestions are optional
		for _, h := range hooks {
			list = append(list, source{label: h.Name + " (hook)", stream: h.Ref(), eventType: cmp.Or(h.LastEvent.Type, h.Type)})
		}
		streams, err := env.Owner.Streams(ctx, admin.StreamRef{}, shell.StreamPageSize)
		slices.SortStableFunc(streams, func(a, b admin.Stream) int { return format.SortGroup(&a) - format.SortGroup(&b) })
		for _, s := range streams {
			if s.Kind == admin.KindEvents {
				list = append(list, source{label: streamText(s.StreamRef), stream: s.StreamRef})
			}
		}
		return func() { onLoaded(list) }, err
	}, func(error) {}) // suggestions are optional
}

// tickStreams returns the names of the streams that accept ticks.
func tickStreams(all []source) (names []string) {
	for _, s := range all {
		if s.eventType == "" && s.stream.Name != admin.RelayStream {
			names = append(names, s.label)
		}
	}
	return names
}

// samples summarizes the recent events of a stream.
type samples struct {
	stream admin.Stream                // zero unless it is an event stream
	newest jsontext.Value              // nil if no event has a requested type
	fields map[string][]jsontext.Value // values by path, newest first

	example string // a field of newest for hints; empty if it has none

	events  int // the number of sampled events
	senders sender.Sample
}

// loadSamples reads recent events of the given types. If there is none, it reads the events before
// the position lastSeen, unless lastSeen is 0.
func loadSamples(ctx context.Context, c admin.Relay, stream admin.StreamRef, types []string, lastSeen uint64) (samples, error) {
	s := samples{fields: make(map[string][]jsontext.Value)}
	info, err := c.Stream(ctx, stream)
	if err != nil || info.Kind != admin.KindEvents {
		return s, err
	}
	s.stream = info
	if len(types) == 0 {
		return s, nil
	}

	q := admin.EventQuery{Types: types, Limit: maxSamples, Scan: shell.FacetScanLimit}
	list, err := c.Events(ctx, stream, q)
	if err == nil && len(list.Events) == 0 && lastSeen > 0 {
		q.Before = lastSeen
		list, err = c.Events(ctx, stream, q)
	}
	for _, e := range list.Events {
		if e.Size > maxSampleSize {
			continue
		}
		data, err := c.EntryData(ctx, stream, e.Position)
		if err != nil {
			return s, err
		}
		var envelope struct {
			Event jsontext.Value `json:"event"`
		}
		if json.Unmarshal(data, &envelope) != nil {
			continue
		}
		s.add(envelope.Event)
	}
	return s, err
}

// add records an event that is older than the previous events.
func (s *samples) add(event jsontext.Value) {
	s.events++
	s.addFields("", event)
	delete(s.fields, "type")
	if s.newest == nil {
		s.newest = event
		s.example = chooseExample(s.paths())
	}
}

// lacks reports whether events were sampled, and none has the field.
func (s *samples) lacks(field string) bool {
	sampled := len(s.fields) > 0 && fieldName().MatchString(strings.ReplaceAll(field, ".", "_"))
	return sampled && !slices.ContainsFunc(append(s.paths(), "type"), func(path string) bool { return strings.HasPrefix(path+".", field+".") })
}

// chooseExample prefers a field that names a device, then a field that a hook has received.
func chooseExample(paths []string) string {
	if i := slices.IndexFunc(paths, sender.IsField); i >= 0 {
		return paths[i]
	}
	if i := slices.IndexFunc(paths, func(path string) bool { return strings.HasPrefix(path, "data.") }); i >= 0 {
		return paths[i]
	}
	return cmp.Or(paths...)
}

var (
	// automationEvent matches the types that record rules and runs. They would crowd out
	// the stream's own.
	automationEvent = lazyregexp.New(`^(rule_(archived|due|errored|fired|installed|reset)|` +
		`run_(cancelled|dead_lettered|progressed|requeued|retrying|skipped|started|succeeded))$`)

	// fieldName matches the names that a condition can refer to, such as switch:0.
	fieldName = lazyregexp.New(`^[A-Za-z_](\w|[:-]\d)*$`)
)

// addFields records value, or its nested fields if it is an object.
func (s *samples) addFields(path string, value jsontext.Value) {
	var object map[string]jsontext.Value
	if value.Kind() != '{' {
		if len(s.fields) < maxFields {
			s.fields[path] = append(s.fields[path], value)
		}
		if value.Kind() != '[' && value.Kind() != 'n' {
			s.senders.Add(path, strings.Trim(string(value), `"`))
		}
	} else if strings.Count(path, ".") < maxFieldDepth && decode(value, &object) {
		for _, name := range slices.Sorted(maps.Keys(object)) {
			if fieldName().MatchString(name) {
				s.addFields(strings.TrimPrefix(path+"."+name, "."), object[name])
			}
		}
	}
}

// paths lists the fields, the least nested first.
func (s *samples) paths() []string {
	paths := slices.Sorted(maps.Keys(s.fields))
	slices.SortStableFunc(paths, func(a, b string) int { return strings.Count(a, ".") - strings.Count(b, ".") })
	return paths
}

// values lists the distinct short values of a field.
func (s *samples) values(path string) (list []string) {
	for _, value := range s.fields[path] {
		if len(value) <= format.MaxLineLen && !slices.Contains(list, formatValue(value)) {
			list = append(list, formatValue(value))
		}
	}

	if len(list) == 1 && (list[0] == "true" || list[0] == "false") { // a leak may never have happened
		return []string{"true", "false"}
	}
	return list
}

// matchesFirst moves the items that contain typed to the front, because a field shows only
// the first suggestions.
func matchesFirst(list []string, typed string) []string {
	var matches, rest []string
	for _, item := range list {
		if strings.Contains(strings.ToLower(item), strings.ToLower(typed)) {
			matches = append(matches, item)
		} else {
			rest = append(rest, item)
		}
	}
	return append(matches, rest...)
}
