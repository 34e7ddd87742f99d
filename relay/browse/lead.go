package browse

import "cmp"

const (
	// maxKeptStart decides how a row of search results shows a long value. If the match ends within
	// this many bytes, the row shows the value from its start. Otherwise the row omits the start.
	maxKeptStart = 60

	// minLeadLen is the number of characters that a field keeps if a search has many words.
	minLeadLen = 50
)

// leadFields returns the fields with which a row starts. For each word, that is the field that shows
// it best: a value before a name, and then by rank. It also reports whether it has found all words.
func (r Record) leadFields(d document, words []word) (leads []rowField, complete bool) {
	if len(words) == 0 || d.syntax == syntaxBinary {
		return nil, true
	}

	limit := max(minLeadLen, maxHeadlineLen/len(words))
	keep := maxKeptStart
	if d.syntax == syntaxText { // a line has no other fields that need room
		keep = maxHeadlineLen
	}

	best := make([]rowField, len(words))
	var folded []byte
	r.walkRow(d, func(f field, index int) {
		folded = f.appendFolded(folded[:0])
		for i, w := range words {
			isBetter := func(rank int) bool { return best[i].value == "" || rank < best[i].rank }
			if !w.mayOccurIn(folded) || !isBetter(r.rank(f)) {
				continue
			}

			lead, ok := r.newLead(f, w, keep, limit)
			if ok && isBetter(lead.rank) {
				lead.index = index
				best[i] = lead
			}
		}
	})

	complete = true
	for i, lead := range best {
		switch {
		case lead.value == "":
			complete = complete && words[i].isShownIn(r.Type+" "+r.ID)
		case !words[i].isShownIn(joinFields(leads).String()):
			leads = append(leads, lead)
		}
	}
	return leads, complete
}

// newLead returns a field whose value or name is cut around a word. See cutAround for keep and limit.
func (r Record) newLead(f field, w word, keep, limit int) (lead rowField, ok bool) {
	lead = r.newRowField(f, limit)
	if value, cut := wordExcerpt(f.value, keep, limit, w); value != "" {
		lead.value, lead.cut = value, cut
		return lead, true
	}

	name, _ := wordExcerpt(r.rowName(f), maxNameLen, maxNameLen, w)
	lead.name = name
	lead.value = cmp.Or(lead.value, f.label(limit))
	lead.rank += lastRank + 1
	return lead, name != ""
}
