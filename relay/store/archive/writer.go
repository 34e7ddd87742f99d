package archive

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash"
	"io"
	"iter"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Writer writes an archive. Write files, types and commands first, then each stream,
// after its packs and before its blobs and segments.
type Writer struct {
	out      *bufio.Writer
	sum      hash.Hash
	records  uint64
	buffer   []byte
	hasBlobs bool
	hasPacks bool

	compressor *compressor     // nil unless the archive is compressed
	chain      *protocol.Chain // of the current stream; nil unless its segments are bare
	packed     Position        // the end of the next stream's packs; zero without any
}

// NewWriter writes the archive header and manifest to out.
func NewWriter(out io.Writer, m Manifest) (*Writer, error) {
	w := &Writer{sum: sha256.New(), hasBlobs: m.Blobs > 0, hasPacks: m.Packed}
	w.out = bufio.NewWriterSize(io.MultiWriter(out, w.sum), 256<<10)
	if _, err := w.out.WriteString(m.magic()); err != nil {
		return nil, err
	}
	if err := w.writeJSON(kindManifest, m); err != nil {
		return nil, err
	}
	if !m.Compressed {
		return w, nil
	}

	var err error
	w.compressor, err = newCompressor()
	return w, err
}

// File writes a file record.
func (w *Writer) File(f File) error {
	if len(f.Name) > maxFileName {
		return fmt.Errorf("file name %.40q is too long", f.Name)
	}
	w.buffer = append(w.buffer[:0], byte(len(f.Name)))
	w.buffer = append(w.buffer, f.Name...)
	w.buffer = append(w.buffer, f.Data...)
	return w.writeRecord(kindFile, w.buffer)
}

// Type writes an event type and its schema.
func (w *Writer) Type(t store.Type) error {
	return w.writeJSON(kindType, typeRecord{Space: t.Space, Name: t.Name, Schema: string(t.Schema), ChangedAt: t.ChangedAt})
}

// Command writes a stored command result. Commands must be written in order.
func (w *Writer) Command(c store.SavedResult) error {
	w.buffer = appendCommand(w.buffer[:0], c)
	return w.writeRecord(kindCommand, w.buffer)
}

// Stream starts a stream. s is its state after the last segment.
func (w *Writer) Stream(s store.Stream) error { return w.startStream(s, false) }

func (w *Writer) startStream(s store.Stream, blobs bool) error {
	if w.compressor != nil {
		after := cmp.Or(w.packed, Start(s))
		w.chain = protocol.NewChain(after.Seq, after.Link)
		w.packed = Position{}
	}

	record := recordOf(s)
	record.Blobs = blobs
	return w.writeJSON(kindStream, record)
}

// Segment writes a segment of the current stream.
func (w *Writer) Segment(r store.Segment) error {
	if w.chain != nil {
		w.buffer = appendSegment(w.buffer[:0], r)
		if _, ok := clearLinks(w.buffer[len(w.buffer)-len(r.Wire):], w.chain); ok {
			return w.writeRecord(kindBare, w.buffer)
		}
		w.chain = nil // the stream is corrupt, and a reader must see that
	}

	w.buffer = appendSegment(w.buffer[:0], r)
	return w.writeRecord(kindSegment, w.buffer)
}

// Source is the part of a store that [Writer.Entries] reads.
type Source interface {
	Segments(ctx context.Context, ref store.Ref, after, head uint64) ([]store.Segment, error)
}

// Entries writes the segments of the current stream s from the end of its packs up to its head, and
// calls visit before each. Concurrent appends are not included.
func (w *Writer) Entries(ctx context.Context, from Source, s store.Stream, visit func(store.Segment) error) error {
	var after uint64
	if w.chain != nil {
		after = w.chain.Seq()
	}

	for segment, err := range segments(ctx, from, s, after) {
		if err != nil {
			return err
		}
		if err := visit(segment); err != nil {
			return err
		}
		if err := w.Segment(segment); err != nil {
			return err
		}
	}
	return nil
}

// segments yields the segments of s after a position, up to its head.
func segments(ctx context.Context, from Source, s store.Stream, after uint64) iter.Seq2[store.Segment, error] {
	return func(yield func(store.Segment, error) bool) {
		for after < s.Head {
			list, err := from.Segments(ctx, s.Ref, after, s.Head)
			if err != nil {
				yield(store.Segment{}, err)
				return
			}

			for _, segment := range list {
				if !yield(segment, nil) {
					return
				}
				after = segment.Last()
			}
		}
	}
}

// Automation writes an automation record. Per-stream records follow the stream's segments,
// in store order. Rules and schedules follow all streams.
func (w *Writer) Automation(c store.AutomationRecord) error { return w.writeJSON(kindAutomation, c) }

// Close writes the end record and flushes. The archive is invalid without it.
func (w *Writer) Close() error {
	if err := w.flushBlock(); err != nil {
		return err
	}

	end := binary.BigEndian.AppendUint64(nil, w.records)
	if err := w.writeHeader(kindEnd, len(end)+sha256.Size); err != nil {
		return err
	}

	if _, err := w.out.Write(end); err != nil {
		return err
	}

	if err := w.out.Flush(); err != nil { // feeds the buffered bytes to the checksum
		return err
	}

	if _, err := w.out.Write(w.sum.Sum(nil)); err != nil {
		return err
	}

	return w.out.Flush()
}

func (w *Writer) writeJSON(kind byte, v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return w.writeRecord(kind, body)
}

func (w *Writer) writeRecord(kind byte, body []byte) error {
	if len(body) > maxRecord {
		return fmt.Errorf("archive record of %d bytes is too large", len(body))
	}
	w.records++

	// The content of a blob is encrypted, and would not shrink. Outside a block, damage to it
	// also leaves the other records readable.
	hasContent := kind == kindBlob && len(body) > blobHeaderLen
	if w.compressor != nil && !hasContent {
		return w.addToBlock(kind, body)
	}

	if err := w.flushBlock(); err != nil {
		return err
	}
	return w.writeToFile(kind, body)
}

func (w *Writer) writeToFile(kind byte, body []byte) error {
	if err := w.writeHeader(kind, len(body)); err != nil {
		return err
	}
	_, err := w.out.Write(body)
	return err
}

func (w *Writer) writeHeader(kind byte, size int) error {
	_, err := w.out.Write(appendHeader(w.out.AvailableBuffer(), kind, size))
	return err
}
