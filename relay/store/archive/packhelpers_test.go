package archive_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"sync"

	"pgregory.net/rapid"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// packCopies is a pack source in memory.
type packCopies map[copyKey][]byte

type copyKey struct {
	stream string
	id     protocol.BlobID
}

func (c packCopies) add(s store.Stream, p archive.Pack, copies [2][]byte) {
	for i, id := range p.Copies {
		c[copyKey{s.Name, id}] = copies[i]
	}
}

func (c packCopies) Find(s store.Stream, packs []archive.Pack) (bool, error) {
	return !slices.ContainsFunc(packs, func(p archive.Pack) bool {
		_, _, err := c.Read(s, p)
		return err != nil
	}), nil
}

func (c packCopies) Read(s store.Stream, p archive.Pack) (i int, sealed []byte, err error) {
	for i, id := range p.Copies {
		if sealed, ok := c[copyKey{s.Name, id}]; ok && sha256.Sum256(sealed) == id {
			return i, sealed, nil
		}
	}
	return 0, nil, errors.New("both copies are lost")
}

// read decodes an archive with its packs, and also returns the names of the lost streams.
func (c packCopies) read(file []byte) (m contents, lost []string, err error) {
	r, err := archive.NewReader(bytes.NewReader(file))
	if err != nil {
		return m, nil, err
	}

	r.UsePacks(c)
	m, err = readRecords(r)
	return m, r.LostStreams(), err
}

func readWithoutPacks(file []byte) (contents, error) {
	r, err := archive.NewReader(bytes.NewReader(file))
	if err != nil {
		return contents{}, err
	}

	r.SkipPacks()
	return readRecords(r)
}

// A harm makes a copy unusable. It changes no bytes that another map shares.
type harm func(packCopies, copyKey)

func missing(c packCopies, key copyKey) { delete(c, key) }

func damaged(c packCopies, key copyKey) {
	c[key] = bytes.Clone(c[key])
	c[key][len(c[key])/2] ^= 1
}

// lose returns the copies after harm to both copies of a pack.
func (c packCopies) lose(stream string, p archive.Pack, harm harm) packCopies {
	c = maps.Clone(c)
	for _, id := range p.Copies {
		harm(c, copyKey{stream, id})
	}
	return c
}

// packed is an archive with packs. Its contents include the segments in the packs.
type packed struct {
	contents
	packs  map[string][]archive.Pack // by the name of the stream
	copies packCopies
}

func newPacked(m contents) packed {
	m.Manifest.Compressed = true
	m.Manifest.Incremental = true
	m.Manifest.Packed = true
	return packed{contents: m, packs: make(map[string][]archive.Pack), copies: packCopies{}}
}

func (m packed) write(t fataler) []byte { return m.writeWithPacks(t, m.packs) }

// harmEach returns the copies after harm to the copy with the index i of every pack.
func (m packed) harmEach(i int, harm harm) packCopies {
	c := maps.Clone(m.copies)
	for stream, packs := range m.packs {
		for _, p := range packs {
			harm(c, copyKey{stream, p.Copies[i]})
		}
	}
	return c
}

// sharedPacker serves tests that do not run in parallel.
var sharedPacker = sync.OnceValues(archive.NewPacker)

func noPause() error { return nil }

// build returns the pack of a stream after a position.
func build(segments []store.Segment, s store.Stream, after archive.Position) (archive.Pack, [2][]byte, error) {
	packer, err := sharedPacker()
	if err != nil {
		return archive.Pack{}, [2][]byte{}, err
	}
	return packer.Build(context.Background(), segmentList(segments), s, after, noPause)
}

// addPack builds the next pack of the stream with the index i. A low head makes the pack tiny.
func (m packed) addPack(t fataler, i int, head uint64) {
	s := m.Streams[i]
	s.Head = head
	p, copies, err := build(m.Segments[i], s, archive.End(s, m.packs[s.Name]))
	if err != nil {
		t.Fatal(err)
	}

	m.packs[s.Name] = append(m.packs[s.Name], p)
	m.copies.add(s, p, copies)
}

// drawPacked generates an archive whose first stream, at least, has packs. A pack may end with
// any segment, so also within a batch or at the head.
func drawPacked(t *rapid.T) packed {
	m := newPacked(rapid.Custom(drawContents).Filter(func(m contents) bool { return len(m.Streams) > 0 }).Draw(t, "contents"))
	for i, segments := range m.Segments {
		least := 0
		if i == 0 {
			least = 1
		}

		inPacks := rapid.IntRange(least, len(segments)).Draw(t, "segments in packs")
		for n, r := range segments[:inPacks] {
			if n == inPacks-1 || rapid.Bool().Draw(t, "ends a pack") {
				m.addPack(t, i, r.Last())
			}
		}
	}
	return m
}

// entriesOf returns an archive with one stream and one batch, in segments of perSegment entries.
func entriesOf(count, perSegment int, data []byte) contents {
	s, template := oneEntryStream()
	s.CreatedAt = s.CreatedAt.UTC()
	s.WrittenAt = s.WrittenAt.UTC()
	chain := protocol.NewChain(0, protocol.Genesis(s.Identity))

	var segments []store.Segment
	for i := range count {
		if i%perSegment == 0 {
			segments = append(segments, store.Segment{First: chain.Seq() + 1, WrittenAt: template.WrittenAt.UTC()})
		}

		link := chain.Next(0, data)
		r := &segments[len(segments)-1]
		r.Wire = protocol.Entry{Seq: chain.Seq(), Link: link, Data: data, EndsBatch: i == count-1}.Append(r.Wire)
		r.Count++
		r.Bytes += len(data)
	}

	s.Head = chain.Seq()
	s.Link = chain.Link()
	s.Bytes = uint64(count * len(data))
	return contents{Streams: []store.Stream{s}, Segments: [][]store.Segment{segments}, Automation: make([][]store.AutomationRecord, 1)}
}

// packAll adds the packs that a backup would store for the only stream.
func packAll(t fataler, c contents) packed {
	m := newPacked(c)
	s := m.Streams[0]
	for archive.FillsPack(s, archive.End(s, m.packs[s.Name])) {
		m.addPack(t, 0, s.Head)
	}
	return m
}

// withFullPacks returns a stream of entries of this size that fills two packs and a quarter.
func withFullPacks(t fataler, size int) packed {
	framed := size + 42
	return packAll(t, entriesOf(archive.PackSize*9/4/framed, max(1, 128<<10/framed), make([]byte, size)))
}

// largestEntry returns a stream with one entry that has the largest size, and does not compress.
func largestEntry(t fataler) packed {
	return packAll(t, entriesOf(1, 1, randomBytes(protocol.MaxEntry)))
}
