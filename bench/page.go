package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/protocol"
)

var errPage = errors.New("malformed page")

// page is a read response with its entries still encoded.
type page struct {
	stream  protocol.Identity
	head    uint64
	count   int
	entries []byte
}

// parsePage decodes a page header.
func parsePage(body []byte) (page, error) {
	s := scanner{rest: body}
	s.head(mapMajor) // four keys
	s.key(0)
	var p page
	copy(p.stream[:], s.take(s.head(bytesMajor)))
	s.key(1)
	s.head(uintMajor) // the epoch
	s.key(2)
	p.head = s.head(uintMajor)
	s.key(3)
	p.count = int(s.head(arrayMajor))
	p.entries = s.rest
	if s.bad || p.count > len(s.rest) {
		return page{}, errPage
	}
	return p, nil
}

// page requests a page and decodes its header.
func (c *conn) page(request []byte) (page, error) {
	body, err := c.do(request)
	if err != nil {
		return page{}, err
	}
	return parsePage(body)
}

// reader tracks a client's cursor in a stream.
type reader struct {
	cursor  protocol.Cursor
	chain   *protocol.Chain // nil unless verify is set
	started bool
	verify  bool
}

// consume advances the reader past a page. It does not allocate per entry, so that the
// client is not the bottleneck.
func (r *reader) consume(body []byte) (entries int, err error) {
	p, err := parsePage(body)
	if err != nil {
		return 0, err
	}
	if !r.started {
		r.started = true
		r.cursor = protocol.Cursor{Stream: p.stream, Link: protocol.Genesis(p.stream)}
		if r.verify {
			r.chain = protocol.NewChain(0, r.cursor.Link)
		}
	}
	s := scanner{rest: p.entries}
	var link []byte
	for range p.count {
		var e rawEntry
		e, s = s.entry()
		if s.bad || e.seq != r.cursor.Seq+1 {
			return 0, fmt.Errorf("%w: expected entry %d", errPage, r.cursor.Seq+1)
		}
		r.cursor.Seq, link = e.seq, e.link
		if r.verify && r.chain.Next(uint32(e.epoch), e.data) != protocol.Link(link) {
			return 0, fmt.Errorf("broken chain at %d", e.seq)
		}
	}
	if len(s.rest) > 0 {
		return 0, errPage
	}
	if link != nil {
		r.cursor.Link = protocol.Link(link)
	}
	return p.count, nil
}

// rawEntry is an entry that aliases the page.
type rawEntry struct {
	seq, epoch uint64
	link, data []byte
}

// CBOR major types used in pages (RFC 8949, section 3.1).
const (
	uintMajor  = 0
	bytesMajor = 2
	arrayMajor = 4
	mapMajor   = 5
)

// scanner decodes a page. Unexpected input sets bad, which callers check once per entry.
type scanner struct {
	rest []byte
	bad  bool
}

// entry reads one entry. The value receiver lets the compiler keep the state in
// registers.
func (s scanner) entry() (e rawEntry, after scanner) {
	keys := s.head(mapMajor)
	s.key(0)
	e.seq = s.head(uintMajor)
	s.key(1)
	e.epoch = s.head(uintMajor)
	s.key(2)
	e.link = s.take(s.head(bytesMajor))
	s.key(3)
	e.data = s.take(s.head(bytesMajor))
	if keys == 5 { // ends_batch: key 4, true
		s.take(2)
	}
	s.bad = s.bad || len(e.link) != len(protocol.Link{})
	return e, s
}

// head reads an item head and returns its argument.
func (s *scanner) head(major byte) uint64 {
	if len(s.rest) < 9 { // shorter than the longest head; only at the end of a page
		return s.shortHead(major)
	}
	first := s.rest[0]
	if first>>5 != major {
		s.bad = true
	}
	switch info := first & 31; info {
	case 24:
		arg := uint64(s.rest[1])
		s.rest = s.rest[2:]
		return arg
	case 25:
		arg := uint64(binary.BigEndian.Uint16(s.rest[1:]))
		s.rest = s.rest[3:]
		return arg
	case 26:
		arg := uint64(binary.BigEndian.Uint32(s.rest[1:]))
		s.rest = s.rest[5:]
		return arg
	case 27:
		arg := binary.BigEndian.Uint64(s.rest[1:])
		s.rest = s.rest[9:]
		return arg
	default:
		s.rest = s.rest[1:]
		return uint64(info)
	}
}

// shortHead is the slow path of head for fewer than 9 remaining bytes.
func (s *scanner) shortHead(major byte) uint64 {
	padded := scanner{rest: append(slices.Clip(s.rest), make([]byte, 9)...), bad: s.bad}
	arg := padded.head(major)
	used := len(s.rest) + 9 - len(padded.rest)
	s.bad = padded.bad || used > len(s.rest)
	s.rest = s.rest[min(used, len(s.rest)):]
	return arg
}

// key consumes the expected map key.
func (s *scanner) key(key byte) {
	if len(s.rest) == 0 || s.rest[0] != key {
		s.bad = true
		return
	}
	s.rest = s.rest[1:]
}

// take consumes and returns n bytes.
func (s *scanner) take(n uint64) []byte {
	if n > uint64(len(s.rest)) {
		s.bad = true
		return nil
	}
	b := s.rest[:n]
	s.rest = s.rest[n:]
	return b
}
