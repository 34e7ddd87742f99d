package browse

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// maxGroups limits the values of a field that are grouped.
const maxGroups = 10_000

// ErrTooManyValues means that a field has more than maxGroups values.
var ErrTooManyValues = errors.New("the field has more than 10,000 values; group by another field, such as the device's name")

// NoValue is the key of the matches without a value.
const NoValue admin.GroupKey = 0

// Group holds the matches that have one value in a field. Values are equal if a term cannot tell
// them apart, as with Attic and attic, or 21 and 21.0.
type Group struct {
	Key     admin.GroupKey
	Value   string // shortened; safe to display
	Term    string // finds the group's matches; empty if the value is missing or too long
	Count   uint64
	Newest  uint64        // a position
	Charted uint64        // the newest position with a value for the chart, or 0
	Numbers admin.Numbers // of the charted field; only [Summary.Groups] sets them

	exact   string // the value as it is stored, unless it is too long for a term
	named   uint64 // the position that has supplied the value
	sortKey sortKey
	carried admin.ValueReport // the last report before the period, if it lasts into the period
}

// hasReports reports whether the group has a value for the chart within the period.
func (g *Group) hasReports() bool { return g.Charted > g.carried.Position }

// Compare orders numbers before texts. The group without a value is last.
func (g Group) Compare(other Group) int {
	if g.Key == NoValue || other.Key == NoValue {
		return cmp.Compare(other.Key, g.Key)
	}
	return cmp.Or(g.sortKey.compare(other.sortKey), cmp.Compare(g.Key, other.Key))
}

// grouper reads the grouped field of documents. It is not safe for concurrent use.
type grouper struct {
	field  *condition
	folded []byte
}

// newGrouper returns a grouper for a field that is named as in a term, or only by its whole path.
func newGrouper(name string, wholePath bool) *grouper {
	field := newCondition(term{name: name, operator: "="})
	field.wholePath = wholePath
	return &grouper{field: field}
}

// fold returns the bytes that all documents of a group share, which are empty if d has no value or
// a tie. They are valid until the next call.
func (g *grouper) fold(d document) []byte {
	g.folded = g.folded[:0]
	g.field.visitValue(d, g.foldValue)
	if g.field.choice.rival != "" {
		return nil
	}
	return g.folded
}

// ambiguity returns the tie in the last document, or nil.
func (g *grouper) ambiguity() *admin.Ambiguity { return g.field.choice.tie(g.field.name) }

func (g *grouper) foldValue(f field, ok bool) {
	g.folded = g.folded[:0]
	if !ok {
		return
	}

	g.folded = append(g.folded, '=') // an empty string is a value too
	value := escape.StripColors(f.value)
	switch n, isNumber := parseDecimal(value); {
	case !isNumber:
		g.folded = appendFolded(g.folded, value)
	case f.quoted:
		g.folded = appendFolded(g.folded, []byte(spelling(value)))
	default:
		g.folded = n.append(g.folded)
	}

	if len(g.folded) > maxTermValue {
		sum := sha256.Sum256(g.folded)
		g.folded = append(g.folded[:0], sum[:]...)
	}
}

// groupKey hashes a result of [grouper.fold]. Among 10,000 values, the odds of a collision are
// below one in 10^11.
func groupKey(folded []byte) admin.GroupKey {
	if len(folded) == 0 {
		return NoValue
	}
	sum := sha256.Sum256(folded)
	return admin.GroupKey(binary.BigEndian.Uint64(sum[:]))
}

// label names a group by the value in d, unless it needs no name.
func (g *grouper) label(group *Group, d document) {
	if group.Key == NoValue {
		return
	}

	g.field.visitValue(d, func(f field, _ bool) {
		group.Value = f.label(maxValueLen)
		group.Term = formatTerm(g.field.name, "=", f.literal())
		group.exact = group.Value
		if len(f.value) <= maxTermValue {
			group.exact = string(f.value)
		}
	})
	group.sortKey = newSortKey(group.Value)
}
