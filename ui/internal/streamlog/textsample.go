package streamlog

import (
	"slices"

	"hearth/internal/browse"
	"hearth/ui/internal/widgets"
)

const (
	// Each range of a scan supplies denseSamples records until the sample has that many, and then sparseSamples.
	denseSamples  = 128
	sparseSamples = 4

	// maxSampled limits the fields of a sample, and the values of each field.
	maxSampled = 64

	// maxOffers fits the legend's line in the smallest window.
	maxOffers = 2
)

// textSample finds the text fields in which records differ, in constant memory.
type textSample struct {
	records int
	fields  []sampledField
}

type sampledField struct {
	name   string
	count  int
	values map[string]bool
}

// wanted returns the number of records to take from each range.
func (s *textSample) wanted() int {
	if s.records < denseSamples {
		return denseSamples
	}
	return sparseSamples
}

func (s *textSample) add(r browse.Record) {
	s.records++
	for _, f := range r.Fields() {
		if f.IsText && !f.InList {
			s.addField(f)
		}
	}
}

func (s *textSample) addField(f browse.Field) {
	i := slices.IndexFunc(s.fields, func(known sampledField) bool { return known.name == f.Name })
	if i < 0 && len(s.fields) == maxSampled {
		return
	}
	if i < 0 {
		i = len(s.fields)
		s.fields = append(s.fields, sampledField{name: f.Name, values: map[string]bool{}})
	}

	field := &s.fields[i]
	field.count++
	if len(field.values) < maxSampled {
		field.values[f.Value] = true
	}
}

// groupFields returns the first fields with several values. It skips IDs and times, whose values
// do not repeat.
func (s *textSample) groupFields() []string {
	var names []string
	for _, f := range s.fields {
		values := len(f.values)
		repeats := values < maxSampled && values <= max(widgets.MaxLines, f.count/2)
		if values > 1 && repeats && len(names) < maxOffers {
			names = append(names, f.name)
		}
	}
	return names
}
