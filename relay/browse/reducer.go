package browse

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"hearth/internal/series"
	"hearth/relay/admin"
	"hearth/relay/store"
)

// MaxLines limits the lines of a chart.
const MaxLines = 8

// The approximate sizes of the parts of a result in JSON. A row also has its data.
const (
	groupBytes    = 48
	timelineBytes = 220
	pointBytes    = 52
	rowBytes      = 200
	periodBytes   = 300
	changeBytes   = 100
)

// Reducer builds an [admin.Reduction], in the relay or in a reader. It first gets all entries in
// forward order, and keeps only numbers. It then gets the few entries that the result shows.
type Reducer struct {
	query      admin.ReduceQuery
	filter     *Collector
	namedTypes []string // the query's types and words, which can select the relay's own events
	grouper    *grouper
	values     *valueFinder
	types      *valueFinder
	changes    *changeFinder
	periods    *periodFinder

	kinds  map[string]*matchKind    // by the type as a JSON string
	groups map[string]*reducedGroup // by their folded value
	lines  map[admin.GroupKey]*chartLine
	size   int // of the groups, their rows and the lines
	result admin.Reduction

	invalid       []uint64                  // the positions of invalid envelopes, which a check will probably find damaged
	groupRows     map[uint64]admin.GroupKey // by position
	rows, samples excerpt

	table  []byte          // the buffer of the current table
	scans  []shapeScan     // likewise
	tabled []positionRange // ascending; a table has supplied their values
}

type reducedGroup struct {
	admin.ReducedGroup
	key      admin.GroupKey
	needsRow bool
	newest   uint64
	rowSize  int
	timeline *timeline  // nil until it has a number
	line     *chartLine // may be nil
}

// reducible is a match, as far as a reducer needs it.
type reducible struct {
	position uint64
	size     int // stored bytes
	content  document

	time     int64
	envelope []byte // if set, it holds the time, which most matches do not need
}

// at returns the time in Unix microseconds.
func (m *reducible) at() int64 {
	if m.envelope != nil {
		m.time = locateTime(m.envelope).UnixMicro()
		m.envelope = nil
	}
	return m.time
}

// matchKind holds what the events of one type share.
type matchKind struct {
	userData bool
	group    *reducedGroup  // set by the first event, if the type decides the group
	typeKey  admin.GroupKey // set by the first value, if no field is grouped
}

// NewReducer returns a reducer for a query of s, or an error if the query is invalid.
func NewReducer(s admin.Stream, q admin.ReduceQuery) (*Reducer, error) {
	if len(q.Lines) > MaxLines {
		return nil, fmt.Errorf("a chart has at most %d lines, but the query names %d", MaxLines, len(q.Lines))
	}
	if min(q.Rows, q.Samples) < 0 || max(q.Rows, q.Samples) > maxMatches {
		return nil, fmt.Errorf("rows and samples must be between 0 and %d", maxMatches)
	}
	if c := q.Calendar; c != nil && (len(c.Offsets) == 0 || !slices.Contains(series.Units, c.Unit)) {
		return nil, errors.New("a calendar needs an offset, and the unit hour, day or month")
	}

	q.Scan.Backward = false
	filter, err := NewCollector(s, q.Scan)
	if err != nil {
		return nil, err
	}

	q.Known = slices.Sorted(slices.Values(q.Known))
	return &Reducer{
		query:      q,
		filter:     filter,
		namedTypes: Query{Search: q.Scan.Search, Text: q.Scan.Text, Types: q.Scan.Types}.namedTypes(),
		grouper:    newGrouper(q.GroupBy, q.WholeGroup),
		values:     newValueFinder(q.Chart, slices.Contains(q.ShortNames, q.Chart)),
		types:      newValueFinder("type", false),
		periods:    newPeriodFinder(q.Calendar),
		changes:    newChangeFinder(q),
		kinds:      make(map[string]*matchKind),
		groups:     make(map[string]*reducedGroup),
		lines:      newLines(q.Lines),
		groupRows:  make(map[uint64]admin.GroupKey),
		result:     admin.Reduction{Identity: s.Identity, Head: s.Head},
	}, nil
}

// Skip is like [Collector.Skip].
func (r *Reducer) Skip(s store.Segment) (skipped, more bool) { return r.filter.Skip(s) }

// Add examines the next entry, and reports whether the scan should continue. It does not retain record.
func (r *Reducer) Add(record *store.Record) (more bool) {
	if r.filter.examine(record) {
		r.addStored(record)
	}
	return r.wantsMore()
}

// addStored adds a match, of which it decodes less than eventRecord and entryRecord would.
func (r *Reducer) addStored(record *store.Record) {
	m := reducible{position: record.Seq, time: record.WrittenAt.UnixMicro(), size: len(record.Data)}
	if !r.filter.events {
		if r.readsFields() {
			m.content = parse(record.Data)
		}
		r.add(&m, &matchKind{userData: stateOf(record.Data) == Plain})
		return
	}

	event, quotedType, ok := locateEvent(record.Data)
	if !ok {
		r.invalid = append(r.invalid, record.Seq)
		r.add(&m, new(matchKind))
		return
	}

	m.content = document{syntaxJSON, event}
	m.envelope = record.Data
	r.add(&m, r.kindOf(quotedType))
}

func (r *Reducer) kindOf(quotedType []byte) *matchKind {
	kind := r.kinds[string(quotedType)]
	if kind == nil {
		kind = &matchKind{userData: r.isUserType(eventType(store.Envelope{Type: quotedType}))}
		r.kinds[string(quotedType)] = kind
	}
	return kind
}

// addRecord adds a match that a reader has fetched and decoded.
func (r *Reducer) addRecord(record Record) {
	kind := matchKind{userData: record.State.readable() && r.isUserType(record.Type)}
	m := reducible{position: record.Position, time: record.Time.UnixMicro(), size: record.Size}
	if r.readsFields() {
		m.content = record.document()
	}
	r.add(&m, &kind)
}

func (r *Reducer) readsFields() bool { return r.query.GroupBy+r.query.Chart+r.query.Changes != "" }

func (r *Reducer) isUserType(name string) bool {
	return !store.IsReservedType(name) || slices.Contains(r.namedTypes, name)
}

func (r *Reducer) add(m *reducible, kind *matchKind) {
	r.list(m, kind)
	if !kind.userData {
		return
	}

	g := kind.group
	if g == nil {
		g = r.groupOf(r.grouper.fold(m.content))
		r.refuse(r.grouper.ambiguity())
	}
	if r.query.GroupBy == "type" || r.query.GroupBy == "" {
		kind.group = g
	}
	r.count(g, m)
	if r.query.Chart == "" && r.query.Calendar == nil {
		return
	}

	found := r.values.read(m.content)
	r.refuse(r.values.ambiguity())
	if found.kind != noReading && kind.typeKey == 0 {
		kind.typeKey = r.typeKey(m.content)
	}
	r.addReading(g, m, found, admin.ValueSource{Type: kind.typeKey, Path: r.values.shortPath()})
}

// list marks a match in the result, if the query lists it.
func (r *Reducer) list(m *reducible, kind *matchKind) {
	listed := r.query.List && (kind.userData || !r.query.UserData)
	if r.query.Changes != "" {
		listed = kind.userData && r.addChange(m)
	}
	if listed {
		r.result.Listed = setBit(r.result.Listed, m.position-r.query.Scan.After-1)
	}
}

// refusal returns a if it is the tie of a short name, and otherwise nil.
func (r *Reducer) refusal(a *admin.Ambiguity) *admin.Ambiguity {
	if a == nil || !slices.Contains(r.query.ShortNames, a.Name) {
		return nil
	}
	return a
}

// refuse notes the first tie of a short name. a may be nil.
func (r *Reducer) refuse(a *admin.Ambiguity) {
	if r.result.Ambiguity == nil {
		r.result.Ambiguity = r.refusal(a)
	}
}

// addChange reports whether a match is a change within this scan.
func (r *Reducer) addChange(m *reducible) bool {
	isChange := r.changes.add(m)
	r.refuse(r.changes.values.ambiguity())
	if isChange {
		r.size += changeBytes
	}
	return isChange
}

// groupOf returns the group for a result of [grouper.fold].
func (r *Reducer) groupOf(value []byte) *reducedGroup {
	if g := r.groups[string(value)]; g != nil {
		return g
	}

	key := groupKey(value)
	_, known := slices.BinarySearch(r.query.Known, key)
	g := &reducedGroup{key: key, needsRow: r.query.GroupBy != "" && !known, line: r.lines[key]}
	r.groups[string(value)] = g
	r.size += groupBytes
	return g
}

// count adds a match to its group.
func (r *Reducer) count(g *reducedGroup, m *reducible) {
	g.Count++
	if g.needsRow {
		r.size -= g.rowSize
		g.newest = m.position
		g.rowSize = rowBytes + inlineSize(m.size)
		r.size += g.rowSize
	}
}

// Finish ends the scan, and returns the positions of the result's rows and points in ascending
// order. The caller checks those entries, and passes them to [Reducer.Fill].
func (r *Reducer) Finish() (shown []uint64) {
	r.result.Last = r.filter.result.Last
	r.result.Lines = reduceLines(r.lines)
	for _, l := range r.result.Lines {
		for _, p := range l.Points {
			shown = append(shown, p.Position)
		}
	}
	if r.query.Samples > 0 {
		r.samples.positions = sample(shown, r.query.Samples)
	}
	shown = append(slices.DeleteFunc(shown, r.isTabled), r.samples.positions...)

	if r.query.Rows > 0 {
		r.rows.positions = lastN(appendBits(nil, r.result.Listed, r.query.Scan.After+1), r.query.Rows)
		shown = append(shown, r.rows.positions...)
	}

	r.result.Groups = make(map[admin.GroupKey]admin.ReducedGroup, len(r.groups))
	for _, g := range r.groups {
		if g.timeline != nil {
			g.Timeline = g.timeline.part()
		}
		r.result.Groups[g.key] = g.ReducedGroup
		if g.needsRow {
			r.groupRows[g.newest] = g.key
			shown = append(shown, g.newest)
		}
	}

	shown = append(shown, r.invalid...)
	slices.Sort(shown)
	return slices.Compact(shown)
}

// sample returns up to n positions in ascending order. It picks them by Fibonacci hashing, because
// a fixed stride could miss a device among several that report in turn.
func sample(positions []uint64, n int) []uint64 {
	const golden = 0x9e3779b97f4a7c15
	shuffled := slices.SortedFunc(slices.Values(positions), func(a, b uint64) int { return cmp.Compare(a*golden, b*golden) })
	return slices.Sorted(slices.Values(lastN(shuffled, n)))
}

// Fill copies an entry into the result, if the result has a place for it. Call it in forward order.
func (r *Reducer) Fill(record *store.Record) {
	r.fill(record.Seq, func() admin.ScanMatch { return newMatch(record) })
}

func (r *Reducer) fill(position uint64, match func() admin.ScanMatch) {
	if key, ok := r.groupRows[position]; ok {
		g := r.result.Groups[key]
		g.Row = new(match())
		r.result.Groups[key] = g
	}
	if r.rows.wants(position) {
		r.rows.add(match())
	}
	if r.samples.wants(position) {
		r.samples.add(match())
	}
}

// Result returns the filled result.
func (r *Reducer) Result() admin.Reduction {
	r.result.Rows = r.rows.matches
	r.result.Samples = r.samples.matches
	r.result.Changes = r.changes.found
	return r.result
}

// excerpt collects entries that a reader can do without. It keeps the last maxInline bytes of them.
type excerpt struct {
	positions []uint64 // ascending
	matches   []admin.ScanMatch
	size      int
}

func (e *excerpt) wants(position uint64) bool {
	_, found := slices.BinarySearch(e.positions, position)
	return found
}

func (e *excerpt) add(m admin.ScanMatch) {
	e.matches = append(e.matches, m)
	e.size += len(m.Data)
	for e.size > maxInline {
		e.size -= len(e.matches[0].Data)
		e.matches = slices.Delete(e.matches, 0, 1)
	}
}

func lastN[T any](s []T, n int) []T { return s[max(0, len(s)-n):] }
