package protocol

import (
	"encoding/binary"
	"fmt"
	"unicode/utf8"
)

// CBOR major types (RFC 8949, section 3.1).
const (
	majorUint   = 0
	majorNegint = 1
	majorBytes  = 2
	majorText   = 3
	majorArray  = 4
	majorMap    = 5
	majorTag    = 6
	majorSimple = 7
)

// Single-byte items.
const (
	trueCode  = majorSimple<<5 | 21
	nullCode  = majorSimple<<5 | 22
	breakCode = majorSimple<<5 | indefinite
)

const (
	// indefinite is the additional information that starts an indefinite-length item.
	// With major type 7 it is the break code.
	indefinite = 31

	// maxIndefiniteDepth limits the nesting of indefinite-length items in a skipped
	// value. Definite-length items need no limit because they use no memory.
	maxIndefiniteDepth = 1 << 16
)

// DecodeError reports malformed or unexpected CBOR.
type DecodeError struct {
	Offset int // in bytes from the start of the body
	Reason string
}

func (e *DecodeError) Error() string {
	return fmt.Sprintf("%s at byte %d", e.Reason, e.Offset)
}

// scanner reads CBOR one item head at a time, without recursion or copying.
type scanner struct {
	body []byte
	pos  int
}

// head is a CBOR item head: major type, additional information and argument.
type head struct {
	major byte
	info  byte
	arg   uint64
}

func (h head) isBreak() bool { return h.major == majorSimple && h.info == indefinite }

func (s *scanner) remaining() int { return len(s.body) - s.pos }

func (s *scanner) fail(format string, args ...any) error {
	return &DecodeError{Offset: s.pos, Reason: fmt.Sprintf(format, args...)}
}

// next reads an item's head.
func (s *scanner) next() (head, error) {
	if s.remaining() == 0 {
		return head{}, s.fail("unexpected end of body")
	}
	first := s.body[s.pos]
	h := head{major: first >> 5, info: first & 0x1f}
	switch {
	case h.info < 24:
		h.arg = uint64(h.info)
		s.pos++
	case h.info < 28:
		size := 1 << (h.info - 24)
		if s.remaining() < 1+size {
			return head{}, s.fail("unexpected end of body")
		}
		arg := s.body[s.pos+1 : s.pos+1+size]
		switch size {
		case 1:
			h.arg = uint64(arg[0])
		case 2:
			h.arg = uint64(binary.BigEndian.Uint16(arg))
		case 4:
			h.arg = uint64(binary.BigEndian.Uint32(arg))
		case 8:
			h.arg = binary.BigEndian.Uint64(arg)
		}
		s.pos += 1 + size
	case h.info == indefinite && h.major != majorUint && h.major != majorNegint && h.major != majorTag:
		s.pos++
	default:
		return head{}, s.fail("reserved length encoding")
	}
	return h, nil
}

// take returns the next n bytes, with the capacity clipped to n.
func (s *scanner) take(n uint64) ([]byte, error) {
	if n > uint64(s.remaining()) {
		return nil, s.fail("unexpected end of body")
	}
	end := s.pos + int(n)
	b := s.body[s.pos:end:end]
	s.pos = end
	return b, nil
}

// bytes reads a definite-length byte string.
func (s *scanner) bytes() ([]byte, error) {
	start := s.pos
	h, err := s.next()
	if err != nil {
		return nil, err
	}
	if h.major != majorBytes || h.info == indefinite {
		s.pos = start
		return nil, s.fail("expected a definite-length byte string")
	}
	return s.take(h.arg)
}

// uint reads an unsigned integer of at most limit.
func (s *scanner) uint(limit uint64) (uint64, error) {
	start := s.pos
	h, err := s.next()
	if err != nil {
		return 0, err
	}
	if h.major != majorUint || h.arg > limit {
		s.pos = start
		return 0, s.fail("expected an unsigned integer of at most %d", limit)
	}
	return h.arg, nil
}

// accept consumes the next byte if it equals b and reports whether it did.
func (s *scanner) accept(b byte) bool {
	if s.remaining() == 0 || s.body[s.pos] != b {
		return false
	}
	s.pos++
	return true
}

// container is an unterminated indefinite-length array or map.
type container struct {
	isMap     bool
	items     uint64 // direct children started so far
	remaining uint64 // nested items still expected in the last child
}

// skip consumes one item of any type. It checks that the item is well-formed and that
// text is valid UTF-8 (RFC 8949, section 5.3.1).
func (s *scanner) skip() error {
	// Definite-length items only increase the remaining count, so they can nest to any
	// depth. Only indefinite-length items use the stack.
	top := container{remaining: 1}
	var stack []container
	for {
		if top.remaining == 0 && len(stack) == 0 {
			return nil
		}
		start := s.pos
		h, err := s.next()
		if err != nil {
			return err
		}
		direct := top.remaining == 0
		if h.isBreak() {
			if !direct || top.isMap && top.items%2 != 0 {
				s.pos = start
				return s.fail("unexpected break code")
			}
			top, stack = stack[len(stack)-1], stack[:len(stack)-1]
			continue
		}
		if direct {
			top.items++
		} else {
			top.remaining--
		}
		more, opens, err := s.skipContent(h)
		if err != nil {
			return err
		}
		if opens {
			if len(stack) == maxIndefiniteDepth {
				return s.fail("indefinite-length items nested more than %d deep", maxIndefiniteDepth)
			}
			stack = append(stack, top)
			top = container{isMap: h.major == majorMap}
			continue
		}
		top.remaining += more
	}
}

// skipContent consumes the payload of h, excluding nested items. It returns the number of
// nested items, or opens = true if a break code terminates them.
func (s *scanner) skipContent(h head) (more uint64, opens bool, err error) {
	switch h.major {
	case majorBytes, majorText:
		if h.info == indefinite {
			return 0, false, s.skipChunks(h.major)
		}
		return 0, false, s.skipString(h)
	case majorArray, majorMap:
		if h.info == indefinite {
			return 0, true, nil
		}
		// Each item takes at least one byte. This check also keeps sums of counts from
		// overflowing.
		if h.arg > uint64(s.remaining()) {
			return 0, false, s.fail("unexpected end of body")
		}
		if h.major == majorMap {
			return 2 * h.arg, false, nil
		}
		return h.arg, false, nil
	case majorTag:
		return 1, false, nil
	case majorSimple:
		if h.info == 24 && h.arg < 32 {
			return 0, false, s.fail("malformed simple value")
		}
	}
	return 0, false, nil
}

// skipString consumes the content of a definite-length string.
func (s *scanner) skipString(h head) error {
	b, err := s.take(h.arg)
	if err != nil {
		return err
	}
	if h.major == majorText && !utf8.Valid(b) {
		return s.fail("invalid UTF-8 in text string")
	}
	return nil
}

// skipChunks consumes the chunks of an indefinite-length string.
func (s *scanner) skipChunks(major byte) error {
	for {
		h, err := s.next()
		if err != nil {
			return err
		}
		if h.isBreak() {
			return nil
		}
		if h.major != major || h.info == indefinite {
			return s.fail("invalid string chunk type")
		}
		if err := s.skipString(h); err != nil {
			return err
		}
	}
}

// appendHead appends an item's head in its shortest form.
func appendHead(dst []byte, major byte, arg uint64) []byte {
	m := major << 5
	switch {
	case arg < 24:
		return append(dst, m|byte(arg))
	case arg < 1<<8:
		return append(dst, m|24, byte(arg))
	case arg < 1<<16:
		return binary.BigEndian.AppendUint16(append(dst, m|25), uint16(arg))
	case arg < 1<<32:
		return binary.BigEndian.AppendUint32(append(dst, m|26), uint32(arg))
	default:
		return binary.BigEndian.AppendUint64(append(dst, m|27), arg)
	}
}

// headSize returns how many bytes appendHead appends.
func headSize(arg uint64) int {
	switch {
	case arg < 24:
		return 1
	case arg < 1<<8:
		return 2
	case arg < 1<<16:
		return 3
	case arg < 1<<32:
		return 5
	default:
		return 9
	}
}
