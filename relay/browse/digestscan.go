package browse

import (
	"reflect"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/store"
)

// digestCost is the number of entries for which a skipped block counts in the limit of a scan.
// A scan then covers at most about three million positions.
const digestCost = 32

// Blocks holds the digests of a stream's first blocks. A block without a digest has nil.
type Blocks struct {
	Size    uint64 // positions in a block; [BlockSize], except in tests
	Digests []*Digest
}

// blockVisitor is a [Collector] or a [Reducer].
type blockVisitor interface {
	// useDigest reports whether d has answered for the positions between from and to, which are in its block.
	// It may stop earlier if the visitor wants no more.
	useDigest(d *Digest, block positionRange, from, to uint64) bool
	wantsMore() bool
}

// Scan takes v through the positions from and to, and all between, until v reaches a limit. It runs
// backward if from exceeds to. It calls read for the positions whose entries v needs.
func (b Blocks) Scan(v blockVisitor, from, to uint64, read func(from, to uint64) error) error {
	digested := uint64(len(b.Digests)) * b.Size
	if min(from, to) > digested {
		return read(from, to)
	}

	for {
		i := (from - 1) / b.Size
		first := i*b.Size + 1
		last := first + b.Size - 1
		end := min(max(to, first), last)

		hasDigest := last <= digested && b.Digests[i] != nil
		answered := hasDigest && v.useDigest(b.Digests[i], positionRange{first, last}, from, end)
		if !answered {
			if err := read(from, end); err != nil {
				return err
			}
		}

		switch {
		case end == to || !v.wantsMore():
			return nil
		case end < to:
			from = end + 1
		default:
			from = end - 1
		}
	}
}

// alignedSpan extends a long range that ends before a position back to the start of a block, because
// a reducer must read a block of which it counts only a part.
func alignedSpan(span, before uint64) uint64 {
	if span < BlockSize || span >= before {
		return span
	}
	return span + (before-span-1)%BlockSize
}

func (c *Collector) useDigest(d *Digest, _ positionRange, from, to uint64) bool {
	if c.mayMatchIn(d) {
		return false
	}

	c.skipBlock(from, to)
	return true
}

func (c *Collector) skipBlock(from, to uint64) {
	c.result.Last = to
	c.result.Skipped += max(from, to) - min(from, to) + 1
	c.count(digestCost, 0)
}

func (c *Collector) mayMatchIn(d *Digest) bool {
	if d.newest.Before(c.query.Since) || !c.query.Until.IsZero() && d.oldest.After(c.query.Until) {
		return false
	}
	if len(c.query.Types) > 0 && !slices.ContainsFunc(d.types, c.selectsType) {
		return false
	}
	return c.matcher == nil || c.matcher.mayMatchIn(d)
}

func (c *Collector) selectsType(t typeCount) bool {
	return len(c.query.Types) == 0 || slices.Contains(c.query.Types, eventType(store.Envelope{Type: []byte(t.quoted)}))
}

func (m *matcher) mayMatchIn(d *Digest) bool {
	if m.readsEnvelope() { // a digest omits most of it
		return true
	}
	return d.mayContain(m.needles) && !slices.ContainsFunc(m.conditions, func(c *condition) bool { return !c.mayHoldIn(d) })
}

// readsEnvelope reports whether the search has copied JSON, which can match anywhere in an envelope.
func (m *matcher) readsEnvelope() bool {
	return m.text.members != nil ||
		slices.ContainsFunc(m.words, func(w *wordMatcher) bool { return w.members != nil }) ||
		slices.ContainsFunc(m.conditions, func(c *condition) bool { return c.member })
}

// mayHoldIn tests a term with a number against the ranges of a digest.
func (c *condition) mayHoldIn(d *Digest) bool {
	hasRange := c.numeric && c.operator != "!=" && !strings.Contains(c.name, "[")
	if !hasRange || d.lacksRanges {
		return true
	}

	for _, r := range d.ranges {
		if !slices.ContainsFunc(c.names, func(name []byte) bool { return string(lastName(name)) == r.name }) {
			continue
		}

		low := r.low.compare(c.operand)
		high := r.high.compare(c.operand)
		isWithin := low < 0 && high > 0
		if isWithin || c.allows(low) || c.allows(high) {
			return true
		}
	}

	// In a record without the field, the term is a phrase.
	return slices.ContainsFunc(c.phrase.readings, func(reading []byte) bool {
		return d.mayContain(splitAll(word{reading}, func(r rune) bool { return r == ' ' || r == '.' }))
	})
}

func (r *Reducer) wantsMore() bool { return r.size < maxResultBytes && r.filter.wantsMore() }

func (r *Reducer) useDigest(d *Digest, block positionRange, from, to uint64) bool {
	switch {
	case r.filter.useDigest(d, block, from, to):
		return true
	case block == positionRange{from, to} && r.onlyCountsTypes(d):
		r.countTypes(d)
		r.filter.skipBlock(from, to)
		return true
	default:
		return d.table != nil && r.suitsTables() && r.useTable(d.table, block.first, from, to)
	}
}

func (r *Reducer) countTypes(d *Digest) {
	for _, t := range d.types {
		if !r.filter.selectsType(t) {
			continue
		}

		kind := r.kindOf([]byte(t.quoted))
		newest := reducible{position: t.newest, size: t.size}
		if kind.group == nil {
			newest.content = document{syntaxJSON, []byte(typeMember + t.quoted + "}")}
		}

		r.add(&newest, kind)
		if kind.userData {
			kind.group.Count += t.count - 1
		}
	}
}

// onlyCountsTypes reports whether the types of a block are all that the reducer needs of it. It lists
// the parts of a query that a digest can answer, so that a new part makes the reducer read the entries.
func (r *Reducer) onlyCountsTypes(d *Digest) bool {
	q, scan := r.query, r.query.Scan
	counting := admin.ReduceQuery{
		Scan:    admin.ScanQuery{Stream: scan.Stream, After: scan.After, Before: scan.Before, Types: scan.Types, Since: scan.Since, Until: scan.Until},
		GroupBy: "type", UserData: q.UserData, ShortNames: q.ShortNames, Known: q.Known, Lines: q.Lines,
	}

	inPeriod := r.filter.inPeriod(d.oldest) && r.filter.inPeriod(d.newest)
	fits := r.size+d.resultBytes < maxResultBytes
	return r.filter.events && inPeriod && fits && reflect.DeepEqual(q, counting)
}
