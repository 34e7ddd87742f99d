package browse

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"slices"
	"strings"

	"hearth/internal/escape"
)

// maxGroups limits the values of a field that are grouped.
const maxGroups = 10_000

// ErrTooManyValues means that a field has more than maxGroups values.
var ErrTooManyValues = errors.New("the field has more than 10,000 values; group by another field, such as the device's name")

// Group holds the matches that have one value in a field. Values are equal if a term cannot tell
// them apart, as with Attic and attic, or 21 and 21.0.
type Group struct {
	Key    string // identifies the value; empty for the matches without a value
	Value  string // shortened; safe to display
	Term   string // finds the group's matches; empty if the value is missing or too long
	Count  uint64
	Newest uint64 // a position

	sortKey sortKey
}

// Groups counts records by their value in one field. It is not safe for concurrent use.
type Groups struct {
	field  *condition
	groups map[string]*Group // by Key
	values int               // groups with a value
	key    []byte
}

// NewGroups returns no groups yet, for a field that is named as in a term.
func NewGroups(name string) *Groups {
	return &Groups{field: newCondition(term{name: name, operator: "="}), groups: make(map[string]*Group)}
}

// Add counts a record, and returns its group. Records may arrive in any order.
func (g *Groups) Add(r Record) (*Group, error) {
	d := r.document()
	key := g.keyOf(d)

	group := g.groups[string(key)]
	if group == nil {
		group = g.newGroup(string(key), d)
		if group.Key != "" && g.values == maxGroups {
			return nil, ErrTooManyValues
		}
		g.insert(group)
	}

	group.Count++
	group.Newest = max(group.Newest, r.Position)
	return group, nil
}

// keyOf returns the key of a document's group, which is valid until the next call.
func (g *Groups) keyOf(d document) []byte {
	g.key = g.key[:0]
	g.field.visitValue(d, g.setKey)
	return g.key
}

func (g *Groups) setKey(f field, ok bool) {
	g.key = g.key[:0]
	if !ok {
		return
	}

	g.key = append(g.key, '=') // an empty string is a value too
	if n, isNumber := parseDecimal(f.value); isNumber && !f.quoted {
		g.key = n.append(g.key)
	} else {
		g.key = appendFolded(g.key, escape.StripColors(f.value))
	}

	if len(g.key) > maxTermValue {
		sum := sha256.Sum256(g.key)
		g.key = append(g.key[:0], sum[:]...)
	}
}

// newGroup returns an empty group for the value in d.
func (g *Groups) newGroup(key string, d document) *Group {
	group := &Group{Key: key}
	if group.Key == "" {
		return group
	}

	g.field.visitValue(d, func(f field, _ bool) {
		group.Value = f.label()
		group.Term = formatTerm(g.field.name, "=", f.literal())
	})
	group.sortKey = newSortKey(group.Value)
	return group
}

func (g *Groups) insert(group *Group) {
	g.groups[group.Key] = group
	if group.Key != "" {
		g.values++
	}
}

// Merge adds the groups of other records. It changes nothing if it fails.
func (g *Groups) Merge(other *Groups) error {
	values := g.values
	for key := range other.groups {
		if key != "" && g.groups[key] == nil {
			values++
		}
	}
	if values > maxGroups {
		return ErrTooManyValues
	}

	for key, added := range other.groups {
		group := g.groups[key]
		if group == nil {
			g.insert(new(*added))
			continue
		}
		group.Count += added.Count
		group.Newest = max(group.Newest, added.Newest)
	}
	return nil
}

// Sorted returns the numbers in their order, then the other values, and then the group without a value.
func (g *Groups) Sorted() []Group {
	sorted := make([]Group, 0, len(g.groups))
	for _, group := range g.groups {
		if group.Key != "" {
			sorted = append(sorted, *group)
		}
	}
	slices.SortFunc(sorted, Group.Compare)

	if rest := g.groups[""]; rest != nil {
		sorted = append(sorted, *rest)
	}
	return sorted
}

// Compare orders two groups by their values.
func (g Group) Compare(other Group) int {
	return cmp.Or(g.sortKey.compare(other.sortKey), strings.Compare(g.Key, other.Key))
}
