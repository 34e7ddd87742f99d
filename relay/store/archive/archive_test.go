package archive_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// contents is a decoded archive.
type contents struct {
	Manifest   archive.Manifest
	Files      []archive.File
	Types      []store.Type
	Commands   []store.SavedResult
	Streams    []store.Stream
	Segments   [][]store.Segment         // per stream
	Blobs      map[string][]archive.Blob // of the streams that have blobs enabled
	Automation [][]store.AutomationRecord
	Spaces     []store.AutomationRecord
	Keyed      []uint64 // positions of sealed batches and of events with client-supplied IDs
}

// drawContents generates valid archive contents.
func drawContents(t *rapid.T) contents {
	m := contents{Manifest: archive.Manifest{
		Made: time.UnixMilli(rapid.Int64Range(0, 1<<40).Draw(t, "made")).UTC(), Relay: rapid.String().Draw(t, "relay"),
	}}
	m.Manifest.Compressed = rapid.Bool().Draw(t, "compressed")
	for range rapid.IntRange(0, 2).Draw(t, "files") {
		m.Files = append(m.Files, archive.File{
			Name: rapid.StringMatching(`[a-z.]{1,20}`).Draw(t, "file"), Data: rapid.SliceOf(rapid.Byte()).Draw(t, "data"),
		})
	}
	for _, name := range rapid.SliceOfNDistinct(rapid.StringMatching(`[a-zé.]{1,20}`), 0, 2, rapid.ID).Draw(t, "types") {
		schema := []byte(rapid.SampledFrom([]string{"true", "{}", "{ \"type\": \"object\" }"}).Draw(t, "schema"))
		m.Types = append(m.Types, store.Type{Space: "default", Name: name, Schema: schema, ChangedAt: time.UnixMilli(8).UTC()})
	}
	for i := range rapid.IntRange(0, 2).Draw(t, "commands") {
		m.Commands = append(m.Commands, store.SavedResult{
			Seq: uint64(i + 1), Key: [16]byte(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "key")),
			At: time.UnixMilli(rapid.Int64Range(0, 1<<40).Draw(t, "at")).UTC(), Result: []byte(`{"outcome":{}}`),
		})
	}
	for _, name := range rapid.SliceOfNDistinct(rapid.StringMatching(`[a-z]{1,64}`), 0, 3, rapid.ID).Draw(t, "names") {
		stream, segments, keyed := drawStream(t, name)
		m.Streams, m.Segments, m.Keyed = append(m.Streams, stream), append(m.Segments, segments), append(m.Keyed, keyed...)
		m.Automation = append(m.Automation, drawAutomation(t, stream))
	}
	m.Spaces = drawSpaces(t)
	drawBlobs(t, &m)
	return m
}

func drawStream(t *rapid.T, name string) (s store.Stream, segments []store.Segment, keyed []uint64) {
	s = store.Stream{
		Space: "default", Name: name, Kind: store.Kind(rapid.IntRange(0, 1).Draw(t, "kind")),
		Identity:  protocol.Identity(rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(t, "identity")),
		CreatedAt: time.UnixMilli(5).UTC(), WrittenAt: time.UnixMilli(6).UTC(),
	}
	chain := protocol.NewChain(0, protocol.Genesis(s.Identity))
	for range rapid.IntRange(1, 4).Draw(t, "batches") {
		count := rapid.IntRange(1, 5).Draw(t, "entries")
		seal := rapid.Bool().Draw(t, "keyed")
		if s.Kind == store.Entries {
			s.Epoch += rapid.Uint32Range(0, 2).Draw(t, "epoch")
			if seal {
				keyed = append(keyed, chain.Seq()+1)
			}
		}
		for i := range count {
			data := rapid.SliceOf(rapid.ByteRange(0, 9)).Draw(t, "data")
			switch {
			case s.Kind == store.Events:
				id := string(store.Mark{}.AppendID(nil, chain.Seq()+1))
				if seal {
					id = rapid.StringMatching(`["é\\a-z]{1,9}`).Draw(t, "id")
					keyed = append(keyed, chain.Seq()+1)
				}
				data = event(name, chain.Seq()+1, id, time.UnixMicro(int64(chain.Seq())), fmt.Sprintf(`{"type":"said","what":"%x"}`, data))
			case seal:
				data = append([]byte("S\x01"), data...)
			}
			if len(segments) == 0 || rapid.Bool().Draw(t, "new segment") {
				segments = append(segments, store.Segment{
					First: chain.Seq() + 1, WrittenAt: time.UnixMilli(7).UTC(), Writer: rapid.StringMatching("[0-9a-f]{0,8}").Draw(t, "writer"),
				})
			}
			e := protocol.Entry{Epoch: s.Epoch, Data: data, EndsBatch: i == count-1}
			e.Link = chain.Next(e.Epoch, data)
			e.Seq = chain.Seq()
			r := &segments[len(segments)-1]
			r.Count, r.Bytes, r.Wire = r.Count+1, r.Bytes+len(data), e.Append(r.Wire)
			s.Bytes += uint64(len(data))
		}
	}
	s.Head, s.Link = chain.Seq(), chain.Link()
	return s, segments, keyed
}

// event returns an encoded event envelope.
func event(stream string, seq uint64, id string, ts time.Time, event string) []byte {
	origin := fmt.Appendf(nil, `"stream_id":%q,"actor":{"kind":"user","id":"local"},"causation":null`, stream)
	quoted := store.AppendID(nil, id)
	return store.AppendEnvelope(nil, seq, quoted, store.AppendTime(nil, ts), origin, quoted, []byte(event))
}

// write encodes the archive.
func (m contents) write(t fataler) []byte { return m.writeWithPacks(t, nil) }

// writeWithPacks is like write. packs holds the packs of each stream by its name.
func (m contents) writeWithPacks(t fataler, packs map[string][]archive.Pack) []byte {
	var out bytes.Buffer
	w, err := archive.NewWriter(&out, m.Manifest)
	for _, f := range m.Files {
		err = errors.Join(err, w.File(f))
	}
	for _, typ := range m.Types {
		err = errors.Join(err, w.Type(typ))
	}
	for _, c := range m.Commands {
		err = errors.Join(err, w.Command(c))
	}
	for i, s := range m.Streams {
		for _, p := range packs[s.Name] {
			err = errors.Join(err, w.Pack(p))
		}
		if blobs, enabled := m.Blobs[s.Name]; enabled {
			err = errors.Join(err, w.BlobStream(s))
			for _, b := range blobs {
				err = errors.Join(err, w.Blob(b))
			}
		} else {
			err = errors.Join(err, w.Stream(s))
		}
		err = errors.Join(err, w.Entries(context.Background(), segmentList(m.Segments[i]), s, func(store.Segment) error { return nil }))
		for _, c := range m.Automation[i] {
			err = errors.Join(err, w.Automation(c))
		}
	}
	for _, c := range m.Spaces {
		err = errors.Join(err, w.Automation(c))
	}
	if err = errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// segmentList is the source of one stream. It returns two segments at a time.
type segmentList []store.Segment

func (l segmentList) Segments(_ context.Context, _ store.Ref, after, head uint64) ([]store.Segment, error) {
	list := slices.DeleteFunc(slices.Clone(l), func(r store.Segment) bool { return r.First <= after || r.First > head })
	if len(list) == 0 {
		return nil, errNoSegments
	}
	return list[:min(len(list), 2)], nil
}

var errNoSegments = errors.New("entries are missing")

type fataler interface{ Fatal(args ...any) }

// read decodes an archive without packs.
func read(in io.Reader) (contents, error) {
	r, err := archive.NewReader(in)
	if err != nil {
		return contents{}, err
	}
	return readRecords(r)
}

func readRecords(r *archive.Reader) (m contents, err error) {
	m.Blobs = make(map[string][]archive.Blob)
	for {
		record, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			m.Manifest = r.Manifest()
			return m, nil
		case err != nil:
			return m, err
		case record.File != nil:
			m.Files = append(m.Files, *record.File)
		case record.Type != nil:
			m.Types = append(m.Types, *record.Type)
		case record.Command != nil:
			m.Commands = append(m.Commands, *record.Command)
		case record.Stream != nil:
			m.Streams, m.Segments, m.Automation = append(m.Streams, *record.Stream), append(m.Segments, nil), append(m.Automation, nil)
			if record.BlobsEnabled {
				m.Blobs[record.Stream.Name] = nil
			}
		case record.Blob != nil:
			name := m.Streams[len(m.Streams)-1].Name
			record.Blob.Data = bytes.Clone(record.Blob.Data)
			record.Blob.Damaged = bytes.Clone(record.Blob.Damaged)
			m.Blobs[name] = append(m.Blobs[name], *record.Blob)
		case record.Automation != nil && (record.Automation.Rule != nil || record.Automation.Schedule != nil):
			m.Spaces = append(m.Spaces, *record.Automation)
		case record.Automation != nil:
			m.Automation[len(m.Automation)-1] = append(m.Automation[len(m.Automation)-1], *record.Automation)
		default:
			run := *record.Segment
			run.Wire = bytes.Clone(run.Wire)
			last := len(m.Segments) - 1
			m.Segments[last] = append(m.Segments[last], run)
			for _, b := range record.Keyed {
				m.Keyed = append(m.Keyed, b.First)
			}
		}
	}
}

// equateBytes compares non-empty byte slices directly. Diffing them element by
// element would dominate the test time.
var equateBytes = cmp.FilterValues(func(a, b []byte) bool { return len(a)+len(b) > 0 }, cmp.Comparer(bytes.Equal))

func TestRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := drawContents(t)
		got, err := read(bytes.NewReader(want.write(t)))
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), equateBytes); diff != "" {
			t.Fatalf("(-in +out):\n%s", diff)
		}
	})
}

// Version 1 archives stay readable but must not contain type, command, automation or
// blob records.
func TestVersion1(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := drawContents(t)
		want.Manifest.Compressed = false
		data := want.write(t)
		data[14] = 1 // the version
		sum := sha256.Sum256(data[:len(data)-sha256.Size])
		copy(data[len(data)-sha256.Size:], sum[:])
		got, err := read(bytes.NewReader(data))
		if len(want.Types)+len(want.Commands)+len(want.Spaces)+len(slices.Concat(want.Automation...)) > 0 || want.Manifest.Blobs > 0 {
			if err == nil {
				t.Fatal("accepted version 2 records in a version 1 archive")
			}
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), equateBytes); diff != "" {
			t.Fatalf("(-in +out):\n%s", diff)
		}
	})
}

// Bit flips, truncation and trailing data are detected.
func TestCorruption(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		valid := drawContents(t).write(t)
		corrupt := bytes.Clone(valid)
		at := rapid.IntRange(0, len(valid)-1).Draw(t, "where")
		switch rapid.IntRange(0, 2).Draw(t, "how") {
		case 0:
			corrupt[at] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		case 1:
			corrupt = corrupt[:at]
		case 2:
			corrupt = append(corrupt, corrupt[:at+1]...)
		}
		_, err := read(bytes.NewReader(corrupt))
		if _, ok := errors.AsType[*archive.CorruptError](err); !ok {
			t.Fatalf("corruption at %d of %d: got %v, want a *CorruptError", at, len(valid), err)
		}
	})
}

// A later version is no damage, but any other value in the version byte of today's archive is.
func TestNewerVersion(t *testing.T) {
	_, err := read(bytes.NewReader(seal(6, `{"compressed":true,"later":true}`, fileRecord)))
	if _, isCorrupt := errors.AsType[*archive.CorruptError](err); isCorrupt || !errors.Is(err, archive.ErrNewer) {
		t.Errorf("got %v, want only ErrNewer", err)
	}

	valid := compressed(withBlobs()).write(t)
	for change := 1; change < 256; change++ {
		damaged := bytes.Clone(valid)
		damaged[len("HEARTH-ARCHIVE")] ^= byte(change)
		_, err := read(bytes.NewReader(damaged))
		if _, isCorrupt := errors.AsType[*archive.CorruptError](err); !isCorrupt {
			t.Errorf("version changed by %#x: got %v, want a *CorruptError", change, err)
		}
	}
}

// I/O errors are not reported as corruption.
func TestReadError(t *testing.T) {
	ioErr := errors.New("disk failure")
	if _, err := read(io.MultiReader(bytes.NewReader(contents{}.write(t)[:20]), errReader{ioErr})); !errors.Is(err, ioErr) {
		t.Errorf("got %v, want the I/O error", err)
	}
}

type errReader struct{ err error }

func (f errReader) Read([]byte) (int, error) { return 0, f.err }

func FuzzReader(f *testing.F) {
	f.Add(contents{}.write(f))
	f.Add(withBlobs().write(f))
	f.Add(compressed(withBlobs()).write(f))
	f.Add(zeroEntries(3).write(f))
	f.Add(withFile(make([]byte, 10_000)).write(f))
	for _, data := range invalidBlocks(f) {
		f.Add(data)
	}

	copies := packCopies{}
	f.Add(validPacks(f, copies))
	for _, data := range invalidPacks(f, copies) {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) { wantValidOrCorrupt(t, data, copies) })
}

// wantValidOrCorrupt reads an archive with its packs and without, and allows only corruption or a newer version as errors.
func wantValidOrCorrupt(t *testing.T, data []byte, copies packCopies) {
	t.Helper()
	_, _, usedErr := copies.read(data)
	_, skippedErr := readWithoutPacks(data)
	for _, err := range []error{usedErr, skippedErr} {
		if _, isCorrupt := errors.AsType[*archive.CorruptError](err); err != nil && !isCorrupt && !errors.Is(err, archive.ErrNewer) {
			t.Fatal(err)
		}
	}
	if usedErr == nil && skippedErr != nil {
		t.Fatalf("valid only with its packs: %v", skippedErr)
	}
}
