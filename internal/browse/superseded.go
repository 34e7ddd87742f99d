package browse

import (
	"bytes"
	"slices"

	"hearth/internal/admin"
	"hearth/internal/eventtype"
)

// These texts locate the event in an envelope. No string can contain them, because of their quotes.
const (
	eventMember = `,"event":`
	eventStart  = eventMember + `{"type":`
)

// dropSuperseded removes each event that has the same value as a later event. That spares
// [Query.LatestBy] the decoding of most envelopes. It keeps every event that it cannot judge.
func (g *Groups) dropSuperseded(matches []admin.ScanMatch) []admin.ScanMatch {
	seen := make(map[string]bool)
	kept := len(matches)
	for _, m := range slices.Backward(matches) {
		if event, ok := ordinaryEvent(m); ok {
			key := g.keyOf(document{syntaxJSON, event})
			if seen[string(key)] {
				continue
			}
			seen[string(key)] = true
		}

		kept--
		matches[kept] = m
	}
	return matches[kept:]
}

// ordinaryEvent returns the event in an envelope, unless it is cut or may be the relay's own event.
func ordinaryEvent(m admin.ScanMatch) (event []byte, ok bool) {
	i := bytes.Index(m.Data, []byte(eventStart))
	if i < 0 || len(m.Data) < m.Size || !bytes.HasSuffix(m.Data, []byte("}}")) {
		return nil, false
	}

	rest := m.Data[i+len(eventStart):]
	name := bytes.Trim(rest[:tokenLen(rest)], `"`)
	return m.Data[i+len(eventMember) : len(m.Data)-1], !eventtype.IsReserved(string(name))
}
