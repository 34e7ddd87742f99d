package browse

import (
	"context"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// skipExample describes a skipped value.
type skipExample struct {
	position uint64
	text     string
}

// SkipNotice says what the numbers leave out, with an example, or returns "". It is safe to display.
func (s *Summary) SkipNotice(ctx context.Context) (string, error) {
	var parts []string
	if s.skipped.Count > 0 {
		if s.example.position != s.skipped.Newest {
			record, err := s.reader.Record(ctx, s.skipped.Newest)
			if err != nil {
				return "", err
			}
			finder := newValueFinder(s.chart, s.query.isShort(s.chart))
			s.example = skipExample{position: record.Position, text: finder.describeSkipped(record.document())}
		}
		count := countOf(s.skipped, "value that is", "values that are")
		parts = append(parts, fmt.Sprintf("skipped %s neither a number nor a state, such as %s", count, s.example.text))
	}

	if s.invalid.Count > 0 {
		count := countOf(s.invalid, "entry that is", "entries that are")
		parts = append(parts, fmt.Sprintf("skipped %s invalid JSON, such as entry %s", count, humanize.Comma(int64(s.invalid.Newest))))
	}
	if s.carriesNothing {
		parts = append(parts, manyEarlierGroups)
	}
	return escape.TerminalLine(strings.Join(parts, "; also ")), nil
}

func countOf(o admin.Omitted, singular, plural string) string {
	return humanize.Comma(int64(o.Count)) + " " + english.PluralWord(int(o.Count), singular, plural)
}

// describeSkipped shows the skipped value of a document, and names a field that can be charted instead.
func (v *valueFinder) describeSkipped(d document) string {
	f, isValue := v.find(d)
	switch {
	case isValue:
		return quote(escape.Abbreviate(string(f.value), maxNameLen))
	case f.opens == '[' && v.best > fitsLoosely:
		return "a list; for its first element, choose the field " + v.name + "[0]"
	case f.inList:
		return "a field within a list; to count it, choose the field " + shortenPath(f.path)
	case f.opens == '{':
		return "the object " + shortenPath(f.path) + "; to count a part of it, choose that field"
	default:
		return f.empty
	}
}

// HasPair reports whether the newest match of q that has a field is a text with the pair name=value,
// which only a search reads. After an error, it reports false.
func (r *Reader) HasPair(ctx context.Context, q Query, name string) bool {
	probe := q.probe(JoinSearches([]string{q.Search, quote(name) + anyValue}), 1)
	probe.Text = q.Text
	for record, err := range r.Records(ctx, probe, nil) {
		return err == nil && record.document().syntax == syntaxText
	}
	return false
}

// mergeOmitted adds other matches to o.
func mergeOmitted(o *admin.Omitted, other admin.Omitted) {
	o.Count += other.Count
	o.Newest = max(o.Newest, other.Newest)
}
