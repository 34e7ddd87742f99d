package adminhttp

import (
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"hearth/relay/admin"
)

// maxPackedMatches limits the memory of a result. A relay sends at most 4,000 matches.
const maxPackedMatches = 100_000

// packedOverhead is about the size of a packed match without its data, in bytes.
const packedOverhead = 128

var errPackedScan = errors.New("invalid response from the relay: the result of a scan is malformed")

// packScan appends the fields of a result in their order: numbers as varints, and strings and
// lists with their length first. Another layout needs another [Revision].
func packScan(b []byte, r admin.ScanResult) []byte {
	size := 0
	for i := range r.Matches {
		size += packedOverhead + len(r.Matches[i].Data)
	}
	b = slices.Grow(b, size)

	b = appendSized(b, r.Identity)
	b = binary.AppendUvarint(b, r.Head)
	b = binary.AppendUvarint(b, r.Last)
	b = binary.AppendUvarint(b, r.Skipped)
	b = binary.AppendUvarint(b, uint64(len(r.Matches)))
	for _, m := range r.Matches {
		var endsBatch byte
		if m.EndsBatch {
			endsBatch = 1
		}

		b = binary.AppendUvarint(b, m.Position)
		b = binary.AppendUvarint(b, uint64(m.WrittenAt.UnixMicro()))
		b = binary.AppendUvarint(b, uint64(m.Epoch))
		b = appendSized(b, m.Link)
		b = append(b, endsBatch)
		b = appendSized(b, m.Writer)
		b = binary.AppendUvarint(b, uint64(m.Size))
		b = appendSized(b, m.Data)
	}
	return b
}

func appendSized[T string | []byte](b []byte, value T) []byte {
	b = binary.AppendUvarint(b, uint64(len(value)))
	return append(b, value...)
}

// unpackScan is the inverse of packScan. The data of the matches aliases body.
func unpackScan(body []byte) (r admin.ScanResult, err error) {
	u := unpacker{rest: body}
	r.Identity = string(u.sized())
	r.Head = u.number()
	r.Last = u.number()
	r.Skipped = u.number()
	count := u.number()
	if count > maxPackedMatches {
		return admin.ScanResult{}, errPackedScan
	}

	r.Matches = make([]admin.ScanMatch, count)
	for i := range r.Matches {
		m := &r.Matches[i]
		m.Position = u.number()
		m.WrittenAt = time.UnixMicro(int64(u.number())).UTC()
		m.Epoch = uint32(u.number())
		m.Link = string(u.sized())
		m.EndsBatch = u.number() != 0
		m.Writer = string(u.sized())
		m.Size = int(u.number())
		m.Data = u.sized()
	}

	if u.failed || len(u.rest) > 0 {
		return admin.ScanResult{}, errPackedScan
	}
	return r, nil
}

// unpacker consumes the values of a packed result.
type unpacker struct {
	rest   []byte
	failed bool
}

func (u *unpacker) number() uint64 {
	n, size := binary.Uvarint(u.rest)
	if size <= 0 {
		u.failed = true
		return 0
	}
	u.rest = u.rest[size:]
	return n
}

func (u *unpacker) sized() []byte {
	n := u.number()
	if n > uint64(len(u.rest)) {
		u.failed = true
		return nil
	}

	value := u.rest[:n:n]
	u.rest = u.rest[n:]
	return value
}
