package archive_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"testing"

	"golang.org/x/crypto/chacha20poly1305"

	"hearth/relay/protocol"
	"hearth/relay/store/archive"
)

// The archives in this file are made by hand. They hold the stream of threeEntries, and have valid checksums.

const packedManifest = `{"compressed":true,"incremental":true,"packed":true,"blobs":1}`

func threeEntries() contents { return entriesOf(3, 1, []byte("data")) }

// entryAt returns the position after an entry of threeEntries, and the entry's L record.
func entryAt(seq uint64) (end archive.Position, bare []byte) {
	r := threeEntries().Segments[0][seq-1]
	e, _, _ := protocol.DecodeEntry(r.Wire) // it is valid
	end = archive.Position{Seq: seq, Link: e.Link, Bytes: seq * uint64(r.Bytes)}

	var body []byte
	for _, n := range []uint64{seq, 1, uint64(r.Bytes), uint64(r.WrittenAt.UnixMilli())} {
		body = binary.BigEndian.AppendUint64(body, n)
	}
	e.Link = protocol.Link{}
	return end, record('L', e.Append(append(body, 0)))
}

func streamRecord() []byte {
	s := threeEntries().Streams[0]
	return record('S', fmt.Appendf(nil, `{"space":"default","name":"notes","kind":"entries","identity":"%s","head":3,"epoch":0,"link":"%s",`+
		`"bytes":12,"created_at":"2026-01-01T00:00:00Z","written_at":"2026-01-01T00:00:00Z","blobs":true}`, s.Identity, s.Link))
}

// sealContent adds the copies of any content to c, and returns their pack.
func (c packCopies) sealContent(end archive.Position, content []byte) (p archive.Pack) {
	p.End = end
	p.Key = sha256.Sum256(content)
	aead, _ := chacha20poly1305.New(p.Key[:]) // the key has the right size
	for i := range p.Copies {
		sealed := aead.Seal(nil, append(make([]byte, 11), byte(i)), content, nil)
		p.Size = uint32(len(sealed))
		p.Copies[i] = sha256.Sum256(sealed)
		c[copyKey{"notes", p.Copies[i]}] = sealed
	}
	return p
}

// sealPack is like sealContent for a block with records.
func (c packCopies) sealPack(t fataler, end archive.Position, records ...[]byte) archive.Pack {
	all := slices.Concat(records...)
	return c.sealContent(end, block(t, len(all), all)[5:])
}

func packRecord(p archive.Pack) []byte { return record('P', p.Append(nil)) }

func version5(records ...[]byte) []byte {
	return sealRecords(5, packedManifest, slices.Concat(records...), uint64(len(records)))
}

var (
	blobRecord      = record('B', append([]byte{1}, make([]byte, 48)...))
	evaluatedRecord = record('A', []byte(`{"evaluated":{"cursor":1}}`))
)

// validPacks returns an archive with two packs, a blob and a tail, and adds its copies to c.
func validPacks(t fataler, c packCopies) []byte {
	end1, one := entryAt(1)
	end2, two := entryAt(2)
	_, three := entryAt(3)
	return version5(fileRecord, packRecord(c.sealPack(t, end1, one)), packRecord(c.sealPack(t, end2, two)), streamRecord(), blobRecord, three, evaluatedRecord)
}

// invalidPacks returns invalid archives by name, and adds their copies to c.
func invalidPacks(t fataler, c packCopies) map[string][]byte {
	end1, one := entryAt(1)
	end2, two := entryAt(2)
	end3, three := entryAt(3)
	stream := streamRecord()
	first := packRecord(c.sealPack(t, end1, one))
	second := packRecord(c.sealPack(t, end2, two))
	whole := packRecord(c.sealPack(t, end3, one, two, three))

	withFirst := func(p archive.Pack) []byte { return version5(packRecord(p), stream, two, three) }
	holding := func(records ...[]byte) []byte { return withFirst(c.sealPack(t, end1, records...)) }
	forged := func(forge func(*archive.Pack)) []byte {
		p := c.sealPack(t, end1, one)
		forge(&p)
		return withFirst(p)
	}
	withManifest := func(version byte, manifest string) []byte {
		return sealRecords(version, manifest, slices.Concat(whole, stream), 2)
	}

	withLink := bytes.Replace(one, append([]byte{0x58, 32}, make([]byte, 32)...), append([]byte{0x58, 32}, end1.Link[:]...), 1)
	return map[string][]byte{
		"version 4":           withManifest(4, compressedManifest),
		"packed in version 4": withManifest(4, packedManifest),
		"not packed":          withManifest(5, compressedManifest),
		"not compressed":      withManifest(5, `{"packed":true}`),
		"counts its records":  sealRecords(5, packedManifest, slices.Concat(whole, stream), 5),

		"no stream":            version5(whole),
		"after its stream":     version5(stream, whole),
		"after the last":       version5(whole, stream, first),
		"before a file":        version5(whole, fileRecord, stream),
		"before a blob":        version5(first, stream, second, blobRecord, two, three),
		"between segments":     version5(stream, one, second, three),
		"before automation":    version5(whole, stream, first, evaluatedRecord),
		"blob after the tail":  version5(first, stream, two, blobRecord, three),
		"descending":           version5(second, first, stream, three),
		"twice":                version5(first, first, stream, two, three),
		"first is absent":      version5(second, stream, three),
		"gap before the tail":  version5(first, stream, three),
		"overlaps the tail":    version5(first, stream, one, two, three),
		"ends before the head": version5(first, second, stream),

		"short record":    version5(record('P', first[5:len(first)-1]), stream, two, three),
		"needless rest":   forged(func(p *archive.Pack) { p.Rest = []byte{0} }),
		"too large":       forged(func(p *archive.Pack) { p.Size = protocol.MaxBlob + 1 }),
		"wrong size":      forged(func(p *archive.Pack) { p.Size++ }),
		"wrong key":       forged(func(p *archive.Pack) { p.Key[0]++ }),
		"swapped copies":  forged(func(p *archive.Pack) { slices.Reverse(p.Copies[:]) }),
		"position 0":      forged(func(p *archive.Pack) { p.End.Seq = 0 }),
		"wrong position":  forged(func(p *archive.Pack) { p.End.Seq++ }),
		"wrong epoch":     forged(func(p *archive.Pack) { p.End.Epoch++ }),
		"wrong link":      forged(func(p *archive.Pack) { p.End.Link[0]++ }),
		"wrong data size": forged(func(p *archive.Pack) { p.End.Bytes++ }),

		"no content":       withFirst(c.sealContent(end1, nil)),
		"no block":         withFirst(c.sealContent(end1, one)),
		"no records":       holding(),
		"expands too much": holding(one, record('L', make([]byte, 1<<20))),
		"other data":       holding(bytes.Replace(one, []byte("data"), []byte("date"), 1)),
		"has a link":       holding(withLink),
		"holds an R":       holding(record('R', withLink[5:])),
		"holds a blob":     holding(blobRecord, one),
		"holds a pack":     holding(one, second),
		"holds a block":    holding(block(t, len(one), one)),
		"split record":     holding(one, two[:7]),
		"a segment more":   version5(packRecord(c.sealPack(t, end1, one, two)), stream, three),
		"a segment less":   withFirst(c.sealPack(t, end2, one)),
	}
}

func TestInvalidPacks(t *testing.T) {
	copies := packCopies{}
	got, lost, err := copies.read(validPacks(t, copies))
	if err != nil || len(lost) > 0 || len(got.Segments[0]) != 3 || len(got.Blobs["notes"]) != 1 {
		t.Fatalf("valid packs: got %+v, lost streams %q and %v", got, lost, err)
	}

	for name, data := range invalidPacks(t, copies) {
		_, _, err := copies.read(data)
		if _, ok := errors.AsType[*archive.CorruptError](err); !ok {
			t.Errorf("%s: got %v, want a *CorruptError", name, err)
		}
	}
}

// FuzzPack reaches the records in a pack, which their encryption hides from FuzzReader. The bits in
// flips change the pack's record.
func FuzzPack(f *testing.F) {
	_, one := entryAt(1)
	end, two := entryAt(2)
	_, three := entryAt(3)
	stream := streamRecord()
	f.Add(slices.Concat(one, two), []byte{}, three)
	f.Add(slices.Concat(one, two, three), []byte{7: 1}, blobRecord)
	f.Add(slices.Concat(one, blobRecord), make([]byte, 160), evaluatedRecord)

	f.Fuzz(func(t *testing.T, records, flips, tail []byte) {
		copies := packCopies{}
		body := copies.sealPack(t, end, records).Append(nil)
		body = append(body, make([]byte, max(0, len(flips)-len(body)))...)
		for i, bits := range flips {
			body[i] ^= bits
		}
		wantValidOrCorrupt(t, version5(record('P', body), stream, tail), copies)
	})
}
