package streamlog

import (
	"hearth/relay/automation/sender"
	"hearth/relay/browse"
)

const (
	// Each range of a pass supplies denseSamples records until the sample has that many, and then sparseSamples.
	denseSamples  = 128
	sparseSamples = 4

	// maxOffers fits the legend's line in the smallest window.
	maxOffers = 2
)

// senderSample finds the fields by which a chart could draw one line for each sender.
type senderSample struct {
	records int
	values  sender.Sample
}

// wanted returns the number of records to take from each range.
func (s *senderSample) wanted() int {
	if s.records < denseSamples {
		return denseSamples
	}
	return sparseSamples
}

func (s *senderSample) add(r browse.Record) {
	s.records++
	for _, f := range r.Fields() {
		if !f.InList {
			s.values.Add(f.Name, f.Value)
		}
	}
}

// groupFields returns the fields that name the most senders, apart from the charted field.
func (s *senderSample) groupFields(charted string) []string {
	var names []string
	for _, f := range s.values.Fields() {
		if f.Path != charted && len(names) < maxOffers {
			names = append(names, f.Path)
		}
	}
	return names
}
