package browse

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/store"
)

// tableCost is the number of entries for which a table counts in the limit of a scan.
const tableCost = 128

// shapeScan reads the rows of one shape.
type shapeScan struct {
	kind    *matchKind // nil if the query omits the shape
	largest int

	// A column is empty if the shape alone decides.
	values, groups column
	reading        reading
	groupValue     field
	hasGroupValue  bool
	group          *reducedGroup // nil until a match needs the group of groupValue

	source    admin.ValueSource
	ambiguity *admin.Ambiguity
}

// suitsTables reports whether tables can hold all that a query needs.
func (r *Reducer) suitsTables() bool {
	q, scan := r.query, r.query.Scan
	hasNumbers := q.Chart != "" || q.Calendar != nil
	readsEnvelope := scan.Actor != "" || scan.KeyEntries || len(scan.Only) > 0
	onlyTypes := r.filter.matcher == nil || r.filter.matcher.onlyTestsType()
	return hasNumbers && q.Changes == "" && !readsEnvelope && onlyTypes
}

// onlyTestsType reports whether each term compares the field type with a text.
func (m *matcher) onlyTestsType() bool {
	testsOther := func(c *condition) bool {
		comparesText := (c.operator == "=" || c.operator == "!=") && !c.numeric && c.emptyValue == ""
		return !comparesText || c.member || !c.names.equals([]byte("type"))
	}
	return len(m.text.words) == 0 && m.text.members == nil && len(m.words) == 0 && !slices.ContainsFunc(m.conditions, testsOther)
}

// matchShape tests a shape against a search that only tests the type. The answer is unknown unless the
// shape has a type, and no other field of that name.
func (m *matcher) matchShape(d document) (matches, known bool) {
	c := m.conditions[0]
	c.walker.walk(d, func(f field) bool {
		if _, whole := c.isNamed(f); whole {
			known = f.isType()
			return known
		}
		return true
	})
	return known && m.match(&candidate{content: d}), known
}

// scanShape prepares the rows of a shape. It reports false if they lack a value that the query needs.
func (r *Reducer) scanShape(s shape) (scan shapeScan, ok bool) {
	kind, ok := r.kindOfShape(s.content)
	if kind == nil || !kind.userData {
		return shapeScan{kind: kind}, ok
	}
	scan = shapeScan{kind: kind, largest: s.largest}

	r.grouper.field.visitValue(s.content, func(f field, isValue bool) {
		scan.groups = nil
		if isValue {
			scan.groups = s.columns[f.index]
		}
	})
	if r.grouper.ambiguity() != nil {
		scan.groups = nil
		scan.ambiguity = r.refusal(r.grouper.ambiguity())
	}
	scan.hasGroupValue = scan.groups != nil

	f, isValue := r.values.find(s.content)
	scan.reading = r.values.classify(s.content, f, isValue)
	if isValue {
		scan.values = s.columns[f.index]
	}
	scan.ambiguity = cmp.Or(scan.ambiguity, r.refusal(r.values.ambiguity()))
	scan.source.Path = r.values.shortPath()

	if scan.reading.kind != noReading && kind.typeKey == 0 {
		kind.typeKey = r.typeKey(s.content)
	}
	scan.source.Type = kind.typeKey
	return scan, !scan.groups.hasDropped()
}

// kindOfShape returns nil if the query omits the rows of a shape. It reports false if that depends on their values.
func (r *Reducer) kindOfShape(d document) (kind *matchKind, ok bool) {
	if m := r.filter.matcher; m != nil {
		if matches, known := m.matchShape(d); !matches {
			return nil, known
		}
	}

	types := r.query.Scan.Types
	if !r.filter.events {
		if len(types) > 0 {
			return nil, true
		}
		return &matchKind{userData: true}, true
	}

	rest := d.source[len(typeMember):]
	quotedType := rest[:tokenLen(rest)]
	if len(types) > 0 && !slices.Contains(types, eventType(store.Envelope{Type: quotedType})) {
		return nil, true
	}
	return r.kindOf(quotedType), true
}

// useTable adds the positions between from and to of a block that starts at first, until the result is full. It
// reports false, and adds nothing, if the table cannot answer the query.
func (r *Reducer) useTable(table []byte, first, from, to uint64) bool {
	raw, err := tableDecoder().DecodeAll(table, r.table[:0])
	if err != nil {
		return false
	}
	r.table = raw

	rows, rest := cutSized(raw)
	r.scans = r.scans[:0]
	for s := (shape{}); len(rest) > 0; {
		s, rest = cutShape(rest, s.columns)
		scan, ok := r.scanShape(s)
		if !ok {
			return false
		}
		r.scans = append(r.scans, scan)
	}

	last := r.addRows(rows, first, from, to)
	r.tabled = append(r.tabled, positionRange{from, last})
	r.filter.result.Last = last
	r.filter.count(tableCost, 0)
	return true
}

// addRows adds the matches among the rows of a table, and returns the last position that it has examined.
func (r *Reducer) addRows(rows []byte, first, from, to uint64) (last uint64) {
	since, until := periodBounds(r.query.Scan)
	for m := (reducible{position: first}); ; m.position++ {
		index, size := binary.Uvarint(rows)
		elapsed, timeSize := binary.Varint(rows[size:])
		rows = rows[size+timeSize:]
		m.time += elapsed

		if scan := &r.scans[index]; scan.kind != nil {
			scan.next()
			if m.position >= from && m.time >= since && m.time <= until {
				r.addRow(scan, &m)
			}
		}
		if m.position == to || m.position >= from && r.size >= maxResultBytes {
			return m.position
		}
	}
}

// periodBounds returns the first and the last Unix microsecond of a query's period.
func periodBounds(q admin.ScanQuery) (since, until int64) {
	since, until = math.MinInt64, math.MaxInt64
	if !q.Since.IsZero() {
		since = q.Since.Add(time.Microsecond - time.Nanosecond).UnixMicro()
	}
	if !q.Until.IsZero() {
		until = q.Until.UnixMicro()
	}
	return since, until
}

// next moves to the next row of the shape.
func (s *shapeScan) next() {
	if header, value := s.values.next(); header != cellRepeat {
		s.reading = newReading(cellField(header, value))
	}
	if header, value := s.groups.next(); header != cellRepeat {
		s.groupValue = cellField(header, value)
		s.group = nil
	}
}

// addRow is like [Reducer.add] for the current row of a shape.
func (r *Reducer) addRow(s *shapeScan, m *reducible) {
	r.list(m, s.kind)
	if !s.kind.userData {
		return
	}

	if s.group == nil {
		r.grouper.foldValue(s.groupValue, s.hasGroupValue)
		s.group = r.groupOf(r.grouper.folded)
		r.refuse(s.ambiguity)
	}
	m.size = s.largest
	r.count(s.group, m)
	r.addReading(s.group, m, s.reading, s.source)
}

// isTabled reports whether a table has supplied the value at a position. The table's entries were checked when it was built.
func (r *Reducer) isTabled(position uint64) bool {
	i, _ := slices.BinarySearchFunc(r.tabled, position, func(t positionRange, p uint64) int { return cmp.Compare(t.last, p) })
	return i < len(r.tabled) && r.tabled[i].first <= position
}
