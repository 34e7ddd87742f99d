package archive_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// The limits in docs/protocol/archive.md.
const (
	maxBody      = 16_842_752
	maxExpansion = 100
)

func compressed(m contents) contents {
	m.Manifest.Compressed = true
	return m
}

// withFile returns a compressed archive with one record, whose body is two bytes longer than data.
func withFile(data []byte) contents {
	return compressed(contents{Files: []archive.File{{Name: "f", Data: data}}})
}

func randomBytes(size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	return data
}

// The reader accepts what the writer compresses, however well or badly.
func TestCompressionExtremes(t *testing.T) {
	needtest.Long(t, "compresses the largest records")
	inputs := [][]byte{make([]byte, maxBody-2), randomBytes(maxBody - 2), bytes.Repeat([]byte(`{"type":"tick"}`), 100_000)}
	for size := 1500; size < 4500; size += 31 { // padding starts in this range
		inputs = append(inputs, make([]byte, size))
	}

	for _, data := range inputs {
		m := withFile(data)
		m.Files = append(m.Files, m.Files[0])
		file := m.write(t)
		got, err := read(bytes.NewReader(file))
		if err != nil || len(got.Files) != 2 || !bytes.Equal(got.Files[1].Data, data) {
			t.Fatalf("%d bytes do not read back: %v", len(data), err)
		}

		if file[14] != 4 || len(file) < 2*len(data)/maxExpansion || len(file) > 2*len(data)+200 {
			t.Errorf("twice %d bytes take %d in version %d", len(data), len(file), file[14])
		}
	}
}

// Entries that compress well take less room than their links would.
func TestLinksTakeNoRoom(t *testing.T) {
	const entries = 1000
	m := zeroEntries(entries)
	file := m.write(t)
	got, err := read(bytes.NewReader(file))
	if err != nil || !bytes.Equal(got.Segments[0][0].Wire, m.Segments[0][0].Wire) || len(file) > 8*entries {
		t.Errorf("%d entries take %d bytes, or do not read back: %v", entries, len(file), err)
	}
}

// zeroEntries returns a compressed archive with one stream and one segment.
func zeroEntries(count int) contents {
	s, r := oneEntryStream()
	chain := protocol.NewChain(0, protocol.Genesis(s.Identity))
	data := make([]byte, 100)
	r.Wire = nil
	for range count {
		link := chain.Next(s.Epoch, data)
		r.Wire = protocol.Entry{Seq: chain.Seq(), Epoch: s.Epoch, Link: link, Data: data, EndsBatch: true}.Append(r.Wire)
	}

	r.Count = count
	r.Bytes = count * len(data)
	s.Head = chain.Seq()
	s.Link = chain.Link()
	s.Bytes = uint64(r.Bytes)
	return compressed(contents{Streams: []store.Stream{s}, Segments: [][]store.Segment{{r}}, Automation: make([][]store.AutomationRecord, 1)})
}

// Leaving out the links hides no corruption of the source.
func TestCorruptSourceIsNotHealed(t *testing.T) {
	for at := range zeroEntries(3).Segments[0][0].Wire {
		m := zeroEntries(3)
		m.Segments[0][0].Wire[at] ^= 1
		_, err := read(bytes.NewReader(m.write(t)))
		if _, ok := errors.AsType[*archive.CorruptError](err); !ok {
			t.Errorf("byte %d: got %v, want a *CorruptError", at, err)
		}
	}
}

// The link in the stream's record proves a bare segment, even if all checksums are right.
func TestForgedBareSegment(t *testing.T) {
	m := zeroEntries(1)
	m.Manifest.Compressed = false
	file := m.write(t)
	stream := bytes.Index(file, []byte(`{"space"`)) - 5
	records := file[stream : len(file)-45]
	wire := len(records) - len(m.Segments[0][0].Wire)
	link := bytes.Index(records, m.Streams[0].Link[:])
	records[bytes.LastIndexByte(records[:wire], '}')+1] = 'L'

	want := func(valid bool, version byte, manifest string) {
		t.Helper()
		if _, err := read(bytes.NewReader(sealRecords(version, manifest, records, 2))); valid != (err == nil) {
			t.Errorf("got %v, want valid = %v", err, valid)
		}
	}
	want(false, 4, compressedManifest) // it has a link

	clear(records[link : link+32])
	want(true, 4, compressedManifest)
	want(false, 2, `{}`)

	records[link+50] ^= 1 // in the data
	want(false, 4, compressedManifest)
}

func TestSizeIgnoresCompression(t *testing.T) {
	file := withFile(make([]byte, 1<<20)).write(t)
	r, err := archive.NewReader(bytes.NewReader(file))
	for err == nil {
		_, err = r.Next()
	}
	if !errors.Is(err, io.EOF) || len(file) > 11_000 || r.Size()/1000 != 1<<20/1000 {
		t.Errorf("a file of %d bytes has records of %d: %v", len(file), r.Size(), err)
	}
}

func record(kind byte, body []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(body))), body...)
}

// block returns a block that claims to expand to size bytes, without padding.
func block(t fataler, size int, records []byte) []byte {
	var body bytes.Buffer
	body.Write(binary.BigEndian.AppendUint32(nil, uint32(size)))
	w, err := zstd.NewWriter(&body, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest))
	if err != nil {
		t.Fatal(err)
	}

	_, err = w.Write(records)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return record('Z', body.Bytes())
}

// seal returns an archive with a valid checksum, in which records stands for one record.
func seal(version byte, manifest string, records []byte) []byte {
	return sealRecords(version, manifest, records, 1)
}

func sealRecords(version byte, manifest string, records []byte, count uint64) []byte {
	data := slices.Concat([]byte("HEARTH-ARCHIVE"), []byte{version, '\n'}, record('M', []byte(manifest)), records)
	data = binary.BigEndian.AppendUint64(append(data, 'E', 0, 0, 0, 40), 1+count)
	sum := sha256.Sum256(data)
	return append(data, sum[:]...)
}

const compressedManifest = `{"compressed":true}`

var fileRecord = record('F', []byte("\x01fcontent"))

func invalidBlocks(t fataler) map[string][]byte {
	whole := func(records []byte) []byte { return block(t, len(records), records) }
	v4 := func(records []byte) []byte { return seal(4, compressedManifest, records) }
	zeros := record('F', make([]byte, 1<<20))
	tooLarge := record('F', append(randomBytes(200_000), make([]byte, maxBody+1-200_000)...))

	return map[string][]byte{
		"no size":          v4(record('Z', []byte{0, 0})),
		"no frame":         v4(record('Z', []byte{0, 0, 0, 5, 1, 2, 3, 4, 5})),
		"empty":            v4(append(whole(nil), fileRecord...)),
		"expands too much": v4(whole(zeros)),
		"too large":        v4(whole(tooLarge)),
		"understated":      v4(block(t, 100, zeros)),
		"a byte more":      v4(block(t, len(fileRecord), append(slices.Clone(fileRecord), 0))),
		"overstated":       v4(block(t, len(fileRecord)+1, fileRecord)),
		"split header":     v4(append(whole(fileRecord[:3]), fileRecord[3:]...)),
		"split body":       v4(append(whole(fileRecord[:7]), fileRecord[7:]...)),
		"nested":           v4(whole(whole(fileRecord))),
		"end in a block":   v4(whole(record('E', make([]byte, 40)))),
		"version 2":        seal(2, `{}`, whole(fileRecord)),
		"plain manifest":   seal(4, `{}`, fileRecord),
		"plain header":     seal(2, compressedManifest, fileRecord),
	}
}

func TestInvalidBlocks(t *testing.T) {
	if _, err := read(bytes.NewReader(seal(4, compressedManifest, block(t, len(fileRecord), fileRecord)))); err != nil {
		t.Fatalf("valid block: %v", err)
	}

	for name, data := range invalidBlocks(t) {
		_, err := read(bytes.NewReader(data))
		if _, ok := errors.AsType[*archive.CorruptError](err); !ok {
			t.Errorf("%s: got %v, want a *CorruptError", name, err)
		}
	}
}

// Damage to the remains of a blob costs only those bytes, as in an archive without compression.
func TestSalvageBetweenBlocks(t *testing.T) {
	remains := bytes.Repeat([]byte("remains "), 100)
	m := compressed(withBlobs())
	m.Files = withFile(make([]byte, 1000)).Files
	m.Blobs["notes"][0].Data = nil
	m.Blobs["notes"][0].Damaged = remains

	file := m.write(t)
	file[bytes.Index(file, remains)+3] ^= 1
	remains[3] ^= 1

	r, err := archive.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	r.Salvage()

	var salvaged bool
	var records int
	for {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}

		records++
		salvaged = salvaged || record.Blob != nil && bytes.Equal(record.Blob.Damaged, remains)
	}
	if !salvaged || records != 5 {
		t.Errorf("got %d of 5 records; remains salvaged: %v", records, salvaged)
	}
}

// FuzzBlock reaches the records in a block, which changes to a compressed file rarely do.
func FuzzBlock(f *testing.F) {
	f.Add(fileRecord)
	f.Add(append(slices.Clone(fileRecord), 'Z', 0, 0))
	f.Fuzz(func(t *testing.T, records []byte) {
		_, err := read(bytes.NewReader(seal(4, compressedManifest, block(t, len(records), records))))
		if _, isCorrupt := errors.AsType[*archive.CorruptError](err); err != nil && !isCorrupt {
			t.Fatal(err)
		}
	})
}
