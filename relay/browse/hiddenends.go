package browse

import (
	"slices"

	"hearth/internal/series"
)

// allStates stands for a field whose states are unknown.
const allStates = ^series.StateSet(0)

// hidesEnds reports whether q selects or groups by the field with this path, which has the given states.
// The matches of a group then lack the reports that end its values, so no value is known to last.
func (q *Query) hidesEnds(path string, states series.StateSet) bool {
	s := parseSearch(q.Search)
	names := []string{q.LatestBy}
	words := slices.Concat(s.words(), splitWords(q.Text))
	for _, t := range s.terms {
		names = append(names, t.name)
		if t.operator == "" {
			words = append(words, t.value)
		}
	}

	namesField := func(name string) bool { return endsWith(path, name) || q.isShort(q.Changes) && endsWith(name, path) }
	namesState := func(word string) bool {
		_, named, _ := series.ParseBoolean([]byte(word))
		return named&states != 0
	}
	return slices.ContainsFunc(names, namesField) || slices.ContainsFunc(words, namesState)
}

// endsWith reports whether a name fits a path as in a search, apart from the indexes of lists.
func endsWith(path, name string) bool {
	name = listIndex().ReplaceAllString(name, "")
	if name == "" {
		return false
	}

	named, _ := newCondition(term{name: name, operator: "="}).isNamed(field{path: listIndex().ReplaceAll([]byte(path), nil)})
	return named
}

// chartedField identifies the values of a row for [Query.hidesEnds].
type chartedField struct {
	path   string
	states series.StateSet
}

// hidesEnds is like [Query.hidesEnds], but remembers its answers for the many rows of a calendar.
func (s *Summary) hidesEnds(path string, states series.StateSet) bool {
	hides, known := s.hidden[chartedField{path, states}]
	if !known {
		hides = s.query.hidesEnds(path, states)
		s.hidden[chartedField{path, states}] = hides
	}
	return hides
}
