package archive_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"golang.org/x/crypto/chacha20poly1305"
	"pgregory.net/rapid"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// wantContents reads an archive with copies. The lost streams must be those that want lacks.
func wantContents(t fataler, file []byte, copies packCopies, want contents) {
	got, lost, err := copies.read(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), equateBytes); diff != "" {
		t.Fatal(fmt.Sprintf("(-want +got):\n%.4000s", diff))
	}
	if !slices.Equal(lost, want.Manifest.Lacking) {
		t.Fatal(fmt.Sprintf("got lost streams %q, want %q", lost, want.Manifest.Lacking))
	}
}

// Either copy of each pack gives all records, and the keys of batches that span packs.
func TestRoundTripWithPacks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := drawPacked(t)
		file := m.write(t)
		if file[14] != 5 {
			t.Fatalf("got version %d, want 5", file[14])
		}

		wantContents(t, file, m.harmEach(0, damaged), m.contents)
		wantContents(t, file, m.harmEach(1, missing), m.contents)
	})
}

// A sealed batch has the same key, wherever packs divide it.
func TestBatchSpansPacks(t *testing.T) {
	data := []byte("S\x01sealed")
	want := protocol.BatchKey(0, 3, slices.Values([][]byte{data, data, data}))
	for _, ends := range [][]uint64{{1}, {2}, {3}, {1, 2}, {1, 2, 3}} {
		m := newPacked(entriesOf(3, 1, data))
		for _, end := range ends {
			m.addPack(t, 0, end)
		}

		r, err := archive.NewReader(bytes.NewReader(m.write(t)))
		if err != nil {
			t.Fatal(err)
		}
		r.UsePacks(m.copies)

		var keys [][32]byte
		for err == nil {
			var record archive.Record
			record, err = r.Next()
			for _, k := range record.Keyed {
				keys = append(keys, k.Key())
			}
		}
		if !errors.Is(err, io.EOF) || !slices.Equal(keys, [][32]byte{want}) {
			t.Errorf("packs end at %v: got keys %x and %v, want %x", ends, keys, err, want)
		}
	}
}

func TestSkipPacksLeavesOutOnlyTheirSegments(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := drawPacked(t)
		got, err := readWithoutPacks(m.write(t))
		if err != nil {
			t.Fatal(err)
		}

		want := m.contents
		want.Segments = nil
		for i, s := range m.Streams {
			isPacked := func(r store.Segment) bool { return r.First <= archive.End(s, m.packs[s.Name]).Seq }
			want.Segments = append(want.Segments, slices.DeleteFunc(slices.Clone(m.Segments[i]), isPacked))
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), equateBytes, cmpopts.IgnoreFields(contents{}, "Keyed")); diff != "" {
			t.Fatalf("(-want +got):\n%s", diff)
		}
	})
}

// With a lost pack, an archive reads like one that was written without the pack's stream.
func TestLostPackLeavesOutItsStream(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := drawPacked(t)
		names := slices.Sorted(maps.Keys(m.packs))
		lost := rapid.SliceOfNDistinct(rapid.SampledFrom(names), 1, len(names), rapid.ID).Draw(t, "lost")

		copies := m.copies
		rest := m
		rest.Streams = nil
		rest.Segments = nil
		rest.Automation = nil
		for i, s := range m.Streams {
			if slices.Contains(lost, s.Name) {
				copies = copies.lose(s.Name, rapid.SampledFrom(m.packs[s.Name]).Draw(t, "pack"), missing)
				rest.Manifest.Lacking = append(rest.Manifest.Lacking, s.Name)
				continue
			}
			rest.Streams = append(rest.Streams, s)
			rest.Segments = append(rest.Segments, m.Segments[i])
			rest.Automation = append(rest.Automation, m.Automation[i])
		}

		want, _, err := m.copies.read(rest.write(t))
		if err != nil {
			t.Fatal(err)
		}
		wantContents(t, m.write(t), copies, want)
	})
}

// A pack is the same from the first head that fills it, so later backups can share it.
func TestPacksDoNotDependOnTheHead(t *testing.T) {
	sizes := []int{100_000}
	if !needtest.Short(t) {
		sizes = append(sizes, 0, archive.PackSize)
	}

	for _, size := range sizes {
		m := withFullPacks(t, size)
		wantContents(t, m.write(t), m.copies, m.contents)

		s := m.Streams[0]
		want := m.packs[s.Name]
		var got []archive.Pack
		s.Bytes = 0
		for _, r := range m.Segments[0] {
			s.Head = r.Last()
			s.Bytes += uint64(r.Bytes)
			if !archive.FillsPack(s, archive.End(s, got)) {
				continue
			}

			p, _, err := build(m.Segments[0], s, archive.End(s, got))
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, p)
		}

		// A record holds the hashes of its copies.
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(archive.Pack{})); diff != "" || len(want) != 2 {
			t.Errorf("entries of %d bytes: got %d packs, want 2 (-last head +first head):\n%s", size, len(want), diff)
		}
	}
}

func TestLargestEntryInAPack(t *testing.T) {
	needtest.Long(t, "compresses the largest entry")
	m := largestEntry(t)
	p := m.packs["notes"][0]
	if p.Size != protocol.MaxBlob || len(p.Rest) == 0 {
		t.Fatalf("got copies of %d bytes and a rest of %d, want the largest copies and a rest", p.Size, len(p.Rest))
	}

	for i := range p.Copies {
		wantContents(t, m.write(t), m.harmEach(i, missing), m.contents)
	}
	wantTwins(t, m)
}

func TestTwin(t *testing.T) {
	m := newPacked(threeEntries())
	m.addPack(t, 0, 3)
	wantTwins(t, m)
}

// wantTwins checks that each copy of the first pack gives the other, unless it is damaged or mistaken for it.
func wantTwins(t *testing.T, m packed) {
	t.Helper()
	p := m.packs["notes"][0]
	if p.Copies[0] == p.Copies[1] {
		t.Fatal("the copies have the same ID")
	}

	for i, id := range p.Copies {
		key := copyKey{"notes", id}
		twin, err := p.Twin(i, m.copies[key])
		if err != nil || sha256.Sum256(twin) != p.Copies[1-i] {
			t.Errorf("copy %d does not give the other: %v", i, err)
		}
		if _, err := p.Twin(1-i, m.copies[key]); err == nil {
			t.Errorf("copy %d passes for the other", i)
		}
		if _, err := p.Twin(i, m.harmEach(i, damaged)[key]); err == nil {
			t.Errorf("damaged copy %d has a twin", i)
		}
	}
}

// The nonces are fixed, so the key must follow from the content.
func TestPackKeyAsDocumented(t *testing.T) {
	m := newPacked(rapid.Custom(drawPacked).Example(1).contents)
	m.addPack(t, 0, m.Streams[0].Head)
	s := m.Streams[0]
	p := m.packs[s.Name][0]

	aead, err := chacha20poly1305.New(p.Key[:])
	if err != nil {
		t.Fatal(err)
	}
	content, err := aead.Open(nil, make([]byte, aead.NonceSize()), m.copies[copyKey{s.Name, p.Copies[0]}], nil)
	if err != nil {
		t.Fatal(err)
	}

	mac := hmac.New(sha256.New, s.Identity[:])
	mac.Write(content)
	if want := mac.Sum(nil); !bytes.Equal(p.Key[:], want) {
		t.Errorf("got key %x, want %x", p.Key, want)
	}
}

// Leaving out the links hides no corruption of the source from a pack either.
func TestCorruptSourceIsNotPacked(t *testing.T) {
	for at := range entriesOf(3, 3, []byte("data")).Segments[0][0].Wire {
		m := entriesOf(3, 3, []byte("data"))
		m.Segments[0][0].Wire[at] ^= 1
		if _, _, err := build(m.Segments[0], m.Streams[0], archive.Start(m.Streams[0])); !errors.Is(err, archive.ErrUnpackable) {
			t.Errorf("byte %d: got %v, want ErrUnpackable", at, err)
		}
	}

	s := threeEntries().Streams[0]
	if _, _, err := build(nil, s, archive.Start(s)); !errors.Is(err, errNoSegments) || errors.Is(err, archive.ErrUnpackable) {
		t.Errorf("got %v, want the error of the source", err)
	}
}

func TestPacksMustBeAskedFor(t *testing.T) {
	m := newPacked(threeEntries())
	m.addPack(t, 0, 1)
	if got, err := read(bytes.NewReader(m.write(t))); !errors.Is(err, archive.ErrNeedsPacks) || len(got.Streams) > 0 {
		t.Errorf("got %d streams and %v, want only ErrNeedsPacks", len(got.Streams), err)
	}

	w, err := archive.NewWriter(io.Discard, archive.Manifest{Compressed: true})
	if err != nil {
		t.Fatal(err)
	}
	if w.Pack(m.packs["notes"][0]) == nil {
		t.Error("wrote a pack in version 4")
	}
}

// failingSource finds every pack unless findErr is set, and reads none.
type failingSource struct{ findErr, readErr error }

func (f failingSource) Find(store.Stream, []archive.Pack) (bool, error) {
	return f.findErr == nil, f.findErr
}

func (f failingSource) Read(store.Stream, archive.Pack) (i int, sealed []byte, err error) {
	return 0, nil, f.readErr
}

// An I/O error is not reported as corruption, and no stream is left out.
func TestPackReadError(t *testing.T) {
	ioErr := errors.New("disk failure")
	for _, source := range []failingSource{{findErr: ioErr}, {readErr: ioErr}} {
		r, err := archive.NewReader(bytes.NewReader(validPacks(t, packCopies{})))
		if err != nil {
			t.Fatal(err)
		}

		r.UsePacks(source)
		_, err = readRecords(r)
		if _, isCorrupt := errors.AsType[*archive.CorruptError](err); isCorrupt || !errors.Is(err, ioErr) || len(r.LostStreams()) > 0 {
			t.Errorf("%+v: got %v and lost streams %q, want only the I/O error", source, err, r.LostStreams())
		}
	}
}
