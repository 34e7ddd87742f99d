package archive_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

func newBlobs(contents ...string) (blobs []archive.Blob) {
	for _, c := range contents {
		data := []byte(c)
		blobs = append(blobs, archive.Blob{ID: sha256.Sum256(data), Size: int64(len(data)), Stored: time.UnixMilli(9).UTC(), Data: data})
	}
	slices.SortFunc(blobs, func(a, b archive.Blob) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	return blobs
}

// drawBlobs enables blobs for some streams, and embeds or lists some.
func drawBlobs(t *rapid.T, m *contents) {
	m.Blobs = make(map[string][]archive.Blob)
	for _, s := range m.Streams {
		if s.Kind != store.Entries || !rapid.Bool().Draw(t, "blobs enabled") {
			continue
		}
		blobs := newBlobs(rapid.SliceOfNDistinct(rapid.String(), 0, 3, rapid.ID).Draw(t, "blobs")...)
		for i := range blobs {
			if rapid.Bool().Draw(t, "listed") {
				blobs[i].Data = nil
				if damaged := rapid.String().Draw(t, "damaged"); damaged != "" {
					blobs[i].Damaged = []byte(damaged)
				}
			}
		}
		m.Blobs[s.Name] = blobs
		m.Manifest.Blobs += uint64(len(blobs))
	}
}

func withBlobs() contents {
	s, r := oneEntryStream()
	blobs := newBlobs("embedded", "listed")
	blobs[1].Data = nil
	return contents{
		Manifest: archive.Manifest{Blobs: 2}, Streams: []store.Stream{s}, Segments: [][]store.Segment{{r}},
		Blobs: map[string][]archive.Blob{s.Name: blobs}, Automation: make([][]store.AutomationRecord, 1),
	}
}

// Only an archive with blobs has version 3, which older releases refuse.
func TestVersionFollowsBlobs(t *testing.T) {
	m := withBlobs()
	m.Blobs["notes"] = newBlobs(string(make([]byte, protocol.MaxBlob)))
	if got, err := read(bytes.NewReader(m.write(t))); err != nil || len(got.Blobs["notes"]) != 1 || m.write(t)[14] != 3 {
		t.Errorf("archive with the largest blob: %v", err)
	}

	m.Manifest.Blobs = 0
	m.Blobs["notes"] = nil
	if version := m.write(t)[14]; version != 2 {
		t.Errorf("version without blobs = %d, want 2", version)
	}
}

func TestInvalidBlobs(t *testing.T) {
	s, r := oneEntryStream()
	blobs := newBlobs("a", "b")
	forged := func(forge func(*archive.Blob)) func(*archive.Writer) error {
		b := blobs[0]
		forge(&b)
		return func(w *archive.Writer) error { return errors.Join(w.BlobStream(s), w.Blob(b), w.Segment(r)) }
	}

	for name, write := range map[string]func(*archive.Writer) error{
		"wrong content": forged(func(b *archive.Blob) { b.Data = []byte("c") }),
		"wrong size":    forged(func(b *archive.Blob) { b.Size++ }),
		"too large":     forged(func(b *archive.Blob) { b.Size, b.Data = protocol.MaxBlob+1, nil }),
		"negative size": forged(func(b *archive.Blob) { b.Size, b.Data = -1, nil }),
		"before 1970":   forged(func(b *archive.Blob) { b.Stored = time.UnixMilli(-1) }),
		"no stream":     func(w *archive.Writer) error { return w.Blob(blobs[0]) },
		"not enabled":   func(w *archive.Writer) error { return errors.Join(w.Stream(s), w.Blob(blobs[0]), w.Segment(r)) },
		"after segment": func(w *archive.Writer) error { return errors.Join(w.BlobStream(s), w.Segment(r), w.Blob(blobs[0])) },
		"duplicate": func(w *archive.Writer) error {
			return errors.Join(w.BlobStream(s), w.Blob(blobs[0]), w.Blob(blobs[0]), w.Segment(r))
		},
		"descending": func(w *archive.Writer) error {
			return errors.Join(w.BlobStream(s), w.Blob(blobs[1]), w.Blob(blobs[0]), w.Segment(r))
		},
	} {
		var out bytes.Buffer
		w, err := archive.NewWriter(&out, archive.Manifest{Blobs: 1})
		if err = errors.Join(err, write(w), w.Close()); err != nil {
			t.Fatal(err)
		}

		_, err = read(bytes.NewReader(out.Bytes()))
		if corruption, ok := errors.AsType[*archive.CorruptError](err); !ok || out.Bytes()[corruption.Offset] != 'B' {
			t.Errorf("%s: got %v, want an error for the blob record", name, err)
		}
	}
}
