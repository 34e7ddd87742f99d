package browse

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"
)

// encodedDigest is the CBOR form of a [Digest]. Its texts are byte strings, because they need not be UTF-8.
type encodedDigest struct {
	_                 struct{} `cbor:",toarray"`
	Trigrams, HasByte []byte
	Multiplier        uint32
	Ranges            []encodedRange
	LacksRanges       bool
	Types             []encodedType
	ResultBytes       int
	Oldest, Newest    encodedTime
	Table             []byte
}

type encodedRange struct {
	_         struct{} `cbor:",toarray"`
	Name      []byte
	Low, High encodedDecimal
}

type encodedDecimal struct {
	_        struct{} `cbor:",toarray"`
	Sign     int
	Digits   []byte
	Exponent int64
}

func encodeDecimal(d decimal) encodedDecimal {
	return encodedDecimal{Sign: d.sign, Digits: d.digits, Exponent: d.exponent}
}

func (e encodedDecimal) decode() decimal {
	return decimal{sign: e.Sign, digits: e.Digits, exponent: e.Exponent}
}

type encodedType struct {
	_             struct{} `cbor:",toarray"`
	Quoted        []byte
	Count, Newest uint64
	Size          int
}

// encodedTime holds the seconds and nanoseconds of a Unix time. Unlike CBOR's times, it is exact in every year.
type encodedTime [2]int64

func encodeTime(t time.Time) encodedTime { return encodedTime{t.Unix(), int64(t.Nanosecond())} }

func (e encodedTime) decode() time.Time { return time.Unix(e[0], e[1]).UTC() }

// MarshalCBOR encodes d for a cache. The encoding has no version, because a digest is true only for the
// matcher that built it. So only the same build of the program may decode it.
func (d *Digest) MarshalCBOR() (data []byte, err error) {
	e := encodedDigest{
		Multiplier: d.multiplier, LacksRanges: d.lacksRanges, ResultBytes: d.resultBytes,
		Oldest: encodeTime(d.oldest), Newest: encodeTime(d.newest), Table: d.table,
	}

	e.Trigrams, err = binary.Append(nil, binary.LittleEndian, d.trigrams[:])
	if err != nil {
		return nil, err
	}
	e.HasByte, err = binary.Append(nil, binary.LittleEndian, d.hasByte[:])
	if err != nil {
		return nil, err
	}

	for _, r := range d.ranges {
		e.Ranges = append(e.Ranges, encodedRange{Name: []byte(r.name), Low: encodeDecimal(r.low), High: encodeDecimal(r.high)})
	}
	for _, t := range d.types {
		e.Types = append(e.Types, encodedType{Quoted: []byte(t.quoted), Count: t.count, Newest: t.newest, Size: t.size})
	}
	return cbor.Marshal(e)
}

// UnmarshalCBOR is the inverse of [Digest.MarshalCBOR], and does not retain data. It checks only the
// syntax, so the caller needs a checksum to detect damage.
func (d *Digest) UnmarshalCBOR(data []byte) error {
	var e encodedDigest
	if err := cbor.Unmarshal(data, &e); err != nil {
		return err
	}

	// As in a built digest, the capacity of each slice is its memory, which counts in the size.
	*d = Digest{
		multiplier: e.Multiplier, lacksRanges: e.LacksRanges, resultBytes: e.ResultBytes,
		oldest: e.Oldest.decode(), newest: e.Newest.decode(), table: slices.Clone(e.Table),
	}
	d.ranges = slices.Grow(d.ranges, len(e.Ranges))
	d.types = slices.Grow(d.types, len(e.Types))

	if _, err := binary.Decode(e.Trigrams, binary.LittleEndian, d.trigrams[:]); err != nil {
		return err
	}
	if _, err := binary.Decode(e.HasByte, binary.LittleEndian, d.hasByte[:]); err != nil {
		return err
	}

	for _, r := range e.Ranges {
		d.ranges = append(d.ranges, numberRange{name: string(r.Name), low: r.Low.decode(), high: r.High.decode()})
	}
	for _, t := range e.Types {
		d.types = append(d.types, typeCount{quoted: string(t.Quoted), count: t.Count, newest: t.Newest, size: t.Size})
	}
	return nil
}
