package browse

import (
	"bytes"
	"cmp"
	"reflect"
	"slices"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/store"
)

const (
	// BlockSize is the number of positions in a block. A scan reads them in about two milliseconds.
	BlockSize = 2048

	// trigramBits is the size of a trigram's hash. The bitmap then takes 4 KiB.
	trigramBits = 15
)

// Digest tells a scan what a full block cannot contain. It describes the fields as the matcher sees
// them: parsed, unescaped and folded. It never changes, and is safe for concurrent use.
type Digest struct {
	trigrams   [1 << trigramBits / 64]uint64 // a bit for each hash of three bytes in a path, value or event ID
	hasByte    [256]bool                     // likewise for single bytes
	multiplier uint32                        // of the hash; each block has its own, so that a collision costs only one block

	ranges      []numberRange
	lacksRanges bool // a term can find a number that ranges omits

	oldest, newest time.Time
	table          []byte // compressed; nil if the block does not fit a table

	// Only the blocks of events have these fields.
	types       []typeCount // in the order of their newest events
	resultBytes int         // the most that grouping by type adds to a reduction
}

// numberRange covers the numbers in all fields whose folded paths have one last name.
type numberRange struct {
	name      string
	low, high decimal
}

// typeCount counts the events of one type.
type typeCount struct {
	quoted        string // the type as a JSON string
	count, newest uint64
	size          int // stored bytes of the newest event
}

// Size returns an upper bound of the digest's memory in bytes. It is 0 for nil.
func (d *Digest) Size() int {
	if d == nil {
		return 0
	}

	size := heapSize(sizeOf[Digest]()) + cap(d.table) + cap(d.ranges)*sizeOf[numberRange]() + cap(d.types)*sizeOf[typeCount]()
	for _, r := range d.ranges {
		size += heapSize(len(r.name)) + heapSize(len(r.low.digits)) + heapSize(len(r.high.digits))
	}
	for _, t := range d.types {
		size += heapSize(len(t.quoted))
	}
	return size
}

func sizeOf[T any]() int { return int(reflect.TypeFor[T]().Size()) }

// heapSize returns the most that the allocator takes for n bytes.
func heapSize(n int) int { return n + n/4 + 16 }

// hash returns the bit of the trigram in the low three bytes of window.
func (d *Digest) hash(window uint32) uint32 {
	return (window & 0xffffff) * d.multiplier >> (32 - trigramBits)
}

// mayContain reports whether the block may have all parts, which are folded and have no dots.
func (d *Digest) mayContain(parts [][]byte) bool {
	for _, part := range parts {
		var window uint32
		for i, c := range part {
			window = window<<8 | uint32(c)
			bit := d.hash(window)
			if !d.hasByte[c] || i >= 2 && d.trigrams[bit/64]&(1<<(bit%64)) == 0 {
				return false
			}
		}
	}
	return true
}

// lastName returns the end of a path, after its last dot.
func lastName(path []byte) []byte { return path[bytes.LastIndexByte(path, '.')+1:] }

// DigestBuilder builds the digest of one block.
type DigestBuilder struct {
	digest  Digest
	events  bool
	refused bool // the block gets no digest

	ranges, types map[string]int // indexes in the digest's slices
	walker        walker
	normalizer    normalizer
	table         *tableBuilder
	hasTimes      bool
}

// NewDigestBuilder returns a builder for the block that starts at the position first.
func NewDigestBuilder(kind store.Kind, first uint64) *DigestBuilder {
	const golden = 0x9e3779b1
	return &DigestBuilder{
		digest: Digest{multiplier: golden * uint32(2*first+1)}, events: kind == store.Events,
		ranges: make(map[string]int), types: make(map[string]int), normalizer: normalizer{colors: true},
		table: newTableBuilder(),
	}
}

// Add adds the next entry, and does not retain r. It reports false if the block gets no digest,
// because an entry is encrypted, binary or an invalid envelope.
func (b *DigestBuilder) Add(r *store.Record) (more bool) {
	if b.events {
		b.addEvent(r)
	} else {
		b.addEntry(r)
	}
	return !b.refused
}

func (b *DigestBuilder) addEvent(r *store.Record) {
	e, err := store.ReadEnvelope(r.Data)
	if err != nil {
		b.refused = true
		return
	}

	b.addText([]byte(e.ID))
	b.addContent(r, document{syntaxJSON, e.Event}, e.TS)

	d := &b.digest
	i, known := b.types[string(e.Type)]
	if !known {
		i = len(d.types)
		b.types[string(e.Type)] = i
		d.types = append(d.types, typeCount{quoted: string(e.Type)})
	}

	t := &d.types[i]
	t.count++
	t.newest = r.Seq
	t.size = len(r.Data)
}

func (b *DigestBuilder) addEntry(r *store.Record) {
	content := parse(r.Data)
	if content.syntax == syntaxBinary || stateOf(r.Data) != Plain {
		b.refused = true
		return
	}

	b.addContent(r, content, r.WrittenAt)
	switch content.syntax {
	case syntaxCBOR: // a word also finds a tag, which the walker skips
		b.addText(content.source)
	case syntaxText:
		b.walker.walkPairs(content.source, func(f field, _ []byte) bool { return b.addField(f) })
	}
}

// addContent adds the time and the fields of an entry or event.
func (b *DigestBuilder) addContent(r *store.Record, content document, at time.Time) {
	d := &b.digest
	if !b.hasTimes || at.Before(d.oldest) {
		d.oldest = at
	}
	if !b.hasTimes || at.After(d.newest) {
		d.newest = at
	}
	b.hasTimes = true

	b.table.beginRow(content)
	b.walker.walk(content, func(f field) bool {
		b.table.addField(f, b.walker.valueAt)
		return b.addField(f)
	})
	b.table.endRow(r, at)
}

func (b *DigestBuilder) addField(f field) (more bool) {
	b.addText(f.path[f.shared:])
	b.addText(f.value)
	if f.null {
		b.addText(nullWord)
	}

	n, isNumber := parseDecimal(escape.StripColors(f.value))
	if !isNumber || b.digest.lacksRanges {
		return true
	}
	if len(f.path) > maxPathLen || len(n.digits) > maxTermValue || len(b.ranges) >= MaxFields {
		b.digest.lacksRanges = true
		return true
	}

	b.normalizer.test(lastName(f.name()), func(name []byte) bool {
		b.addNumber(name, n)
		return false
	})
	return true
}

// addText adds text both with and without its color codes.
func (b *DigestBuilder) addText(text []byte) {
	d := &b.digest
	b.normalizer.test(text, func(folded []byte) bool {
		var window uint32
		for i, c := range folded {
			window = window<<8 | uint32(c)
			d.hasByte[c] = true
			if i >= 2 {
				bit := d.hash(window)
				d.trigrams[bit/64] |= 1 << (bit % 64)
			}
		}
		return false
	})
}

func (b *DigestBuilder) addNumber(name []byte, n decimal) {
	i, known := b.ranges[string(name)]
	if !known {
		i = len(b.digest.ranges)
		b.ranges[string(name)] = i
		b.digest.ranges = append(b.digest.ranges, numberRange{name: string(name)})
	}

	r := &b.digest.ranges[i]
	if !known || n.compare(r.low) < 0 {
		r.low = decimal{n.sign, bytes.Clone(n.digits), n.exponent}
	}
	if !known || n.compare(r.high) > 0 {
		r.high = decimal{n.sign, bytes.Clone(n.digits), n.exponent}
	}
}

// Digest returns the digest of the added entries, or nil if Add has refused an entry.
func (b *DigestBuilder) Digest() *Digest {
	if b.refused {
		return nil
	}

	d := b.digest
	d.table = b.table.table()
	if d.lacksRanges {
		d.ranges = nil
	}
	d.ranges = slices.Clone(d.ranges) // drops the spare capacity
	d.types = slices.Clone(d.types)
	slices.SortFunc(d.types, func(a, b typeCount) int { return cmp.Compare(a.newest, b.newest) })
	for _, t := range d.types {
		d.resultBytes += groupBytes + rowBytes + inlineSize(t.size)
	}
	return &d
}
