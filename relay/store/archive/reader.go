package archive

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// CorruptError reports a file that is corrupt or not an archive.
type CorruptError struct {
	Offset int64 // start of the invalid record, or of its block
	Reason string
	Err    error // underlying error; may be nil
}

func (e *CorruptError) Error() string {
	text := "the file is corrupt or not a Hearth archive"
	if e.Offset > 0 {
		text += fmt.Sprintf(", at byte %d", e.Offset)
	}
	text += ": " + e.Reason
	if e.Err != nil {
		text += ": " + e.Err.Error()
	}
	return text
}

// Unwrap returns Err. The cause and the remedy of a corrupt stream are for a relay's database, so it drops them.
func (e *CorruptError) Unwrap() error {
	if cause.Of(e.Err) == cause.CorruptStream {
		return cause.With("", cause.ReplaceHint(e.Err, ""))
	}
	return e.Err
}

// Record is one archive record. Exactly one of the pointer fields is set.
type Record struct {
	File       *File
	Type       *store.Type
	Command    *store.SavedResult
	Stream     *store.Stream // starts a stream; its blobs and segments follow, those of packs first
	Blob       *Blob
	Segment    *store.Segment // a segment; valid until the next call to Next
	Automation *store.AutomationRecord

	// Keyed lists the deduplication keys of the batches and events that end in the
	// segment.
	Keyed []store.Keyed

	// BlobsEnabled reports whether Stream has blobs enabled.
	BlobsEnabled bool
}

// Reader reads an archive and verifies every link, the final state of each stream and the
// overall checksum. Records must not be trusted until Next returns [io.EOF].
type Reader struct {
	in           *bufio.Reader
	sum          hash.Hash
	offset       int64 // bytes read
	recordStart  int64 // offset of the current record, or of its block
	records      uint64
	size         uint64        // the bytes of those records
	decompressor *decompressor // nil unless the archive is compressed
	packs        packReader
	manifest     Manifest
	buffer       []byte
	isV1         bool
	seen         map[store.Ref]bool
	types        map[string]map[string]bool // by space, then name
	commands     uint64
	stream       store.Stream
	verifier     *store.ChainVerifier // verifies the current stream; nil before the first
	segmentsDone bool                 // an automation record has ended the current stream
	streamsDone  bool                 // a rule or schedule has ended the list of streams
	blobsAllowed bool                 // the current stream may have blob records
	lastBlob     []byte               // ID of its last one
	versions     map[[2]string]uint64
	salvage      bool // altered content of blobs is no error
	salvaged     bool // there was some
	ended        bool
}

// corrupt returns a *CorruptError for the current record.
func (r *Reader) corrupt(err error, format string, args ...any) error {
	return &CorruptError{Offset: r.recordStart, Reason: fmt.Sprintf(format, args...), Err: err}
}

// ageMagic starts a file encrypted with age.
const ageMagic = "age-encryption.org/v1\n"

// NewReader reads the archive header and manifest. The error is a [*CorruptError],
// [ErrNewer] or an I/O error.
func NewReader(in io.Reader) (*Reader, error) {
	r := &Reader{
		in: bufio.NewReaderSize(in, 256<<10), sum: sha256.New(), seen: make(map[store.Ref]bool), types: make(map[string]map[string]bool),
		versions: make(map[[2]string]uint64),
	}
	var header [len(magic)]byte
	if err := r.readFull(header[:]); err != nil {
		return nil, err
	}

	start := string(header[:])
	switch start {
	case magicV1:
		r.isV1 = true
		start = magic
	case magic, magicV3, magicV4, magicV5:
	default:
		return nil, r.refuseHeader(start)
	}

	kind, size, err := r.readHeader()
	if err != nil {
		return nil, err
	}

	body, err := r.readBody(size)
	if err != nil {
		return nil, err
	}
	decoded := kind == kindManifest && json.Unmarshal(body, &r.manifest) == nil
	if !decoded || start != r.manifest.magic() || r.manifest.Packed && start != magicV5 {
		return nil, r.corrupt(nil, "missing or invalid manifest")
	}
	r.count(body)

	if r.manifest.Compressed {
		r.decompressor, err = newDecompressor()
	}
	return r, err
}

// Manifest returns the archive's manifest.
func (r *Reader) Manifest() Manifest { return r.manifest }

// Size returns the bytes of the records that r has read, without compression.
func (r *Reader) Size() uint64 { return r.size }

// Next returns the next record, or [io.EOF] once the whole archive is verified. Any other
// error is a [*CorruptError], [ErrNeedsPacks] or an I/O error.
func (r *Reader) Next() (Record, error) {
	if r.manifest.Packed && r.packs.source == nil && !r.packs.skip {
		return Record{}, ErrNeedsPacks
	}

	for {
		record, err := r.next()
		if err != nil || !r.omits() {
			return record, err
		}
	}
}

// next is like Next, but omits no record.
func (r *Reader) next() (Record, error) {
	if r.ended {
		return Record{}, io.EOF
	}
	if len(r.packs.unread) > 0 {
		return r.readPacked()
	}

	kind, body, err := r.readAfterPacks()
	if err != nil {
		return Record{}, err
	}

	switch kind {
	case kindFile:
		return r.readFile(body)
	case kindType:
		return r.readType(body)
	case kindCommand:
		return r.readCommand(body)
	case kindStream:
		return r.readStream(body)
	case kindBlob:
		return r.readBlob(body)
	case kindSegment, kindBare:
		return r.readSegment(body, kind == kindBare)
	case kindAutomation:
		return r.readAutomation(body)
	default:
		return Record{}, r.corrupt(nil, "unknown record kind %q", kind)
	}
}

// readAfterPacks is like readRecord, but notes the records of packs instead of returning them.
func (r *Reader) readAfterPacks() (kind byte, body []byte, err error) {
	for {
		kind, body, err = r.readRecord()
		if err != nil {
			return 0, nil, err
		}
		r.count(body)

		if kind != kindPack {
			return kind, body, r.checkPacksEnd(kind)
		}
		if err := r.readPack(body); err != nil {
			return 0, nil, err
		}
	}
}

// readRecord returns the next record of the current block or the file. At the end record, it
// returns the result of readTrailer.
func (r *Reader) readRecord() (kind byte, body []byte, err error) {
	if r.inBlock() {
		return r.nextInBlock(r.decompressor)
	}

	kind, size, err := r.readHeader()
	if err != nil {
		return 0, nil, err
	}
	if kind == kindEnd {
		return 0, nil, r.readTrailer(size)
	}

	body, err = r.readBody(size)
	if err != nil || kind != kindBlock || r.decompressor == nil {
		return kind, body, err
	}

	if err := r.readBlock(r.decompressor, body); err != nil {
		return 0, nil, err
	}
	return r.nextInBlock(r.decompressor)
}

func (r *Reader) count(body []byte) {
	r.records++
	r.size += uint64(recordHeaderLen + len(body))
}

func (r *Reader) readFile(body []byte) (Record, error) {
	if r.verifier != nil || len(body) == 0 || len(body) < 1+int(body[0]) {
		return Record{}, r.corrupt(nil, "invalid or misplaced file record")
	}
	name := 1 + int(body[0])
	return Record{File: &File{Name: string(body[1:name]), Data: bytes.Clone(body[name:])}}, nil
}

func (r *Reader) readStream(body []byte) (Record, error) {
	if err := r.checkStreamEnd(); err != nil {
		return Record{}, err
	}

	var s streamRecord
	if err := json.Unmarshal(body, &s); err != nil {
		return Record{}, r.corrupt(err, "malformed stream record")
	}

	stream, err := s.stream()
	if err != nil {
		return Record{}, r.corrupt(err, "invalid stream record")
	}
	if r.seen[stream.Ref] {
		return Record{}, r.corrupt(nil, "duplicate stream %q", stream.Name)
	}
	if r.streamsDone {
		return Record{}, r.corrupt(nil, "misplaced stream record")
	}

	r.seen[stream.Ref] = true
	r.segmentsDone = false
	r.stream = stream
	r.verifier = newVerifier(stream)
	r.blobsAllowed = s.Blobs && r.manifest.Blobs > 0
	r.lastBlob = nil
	return Record{Stream: &stream, BlobsEnabled: s.Blobs}, r.startPacks()
}

func newVerifier(s store.Stream) *store.ChainVerifier {
	v := store.NewChainVerifier(s.Ref, s.Kind, s.Identity)
	v.CheckEnvelopes()
	return v
}

func (r *Reader) readSegment(body []byte, bare bool) (Record, error) {
	segment, ok := parseSegment(body)
	if !ok || r.verifier == nil || r.segmentsDone {
		return Record{}, r.corrupt(nil, "invalid or misplaced segment")
	}

	if bare {
		chain := protocol.NewChain(r.verifier.Seq(), r.verifier.Link())
		if !r.manifest.Compressed || !fillLinks(segment.Wire, chain) {
			return Record{}, r.corrupt(nil, "invalid or misplaced bare segment")
		}
	}

	hashJob, err := r.verifier.Take([]store.Segment{segment})
	if err == nil && !bare { // checkStreamEnd checks the links that were just computed
		err = hashJob.Check()
	}
	if err != nil {
		return Record{}, r.corrupt(err, "broken hash chain or invalid event")
	}
	return Record{Segment: &segment, Keyed: hashJob.Keyed}, nil
}

// checkStreamEnd checks that the current stream is complete.
func (r *Reader) checkStreamEnd() error {
	if r.verifier == nil {
		return nil
	}
	if err := r.verifier.End(r.stream); err != nil {
		return r.corrupt(err, "entries do not match the stream record")
	}
	return nil
}

// readTrailer reads the end record and verifies its checksum of all preceding bytes.
func (r *Reader) readTrailer(size int) error {
	if err := r.checkPacksEnd(kindEnd); err != nil {
		return err
	}
	if err := r.checkStreamEnd(); err != nil {
		return err
	}

	var records [8]byte
	var sum [sha256.Size]byte
	if size != len(records)+len(sum) {
		return r.corrupt(nil, "invalid end record")
	}

	if err := r.readFull(records[:]); err != nil {
		return err
	}

	want := r.sum.Sum(nil)
	if err := r.readFull(sum[:]); err != nil {
		return err
	}

	if binary.BigEndian.Uint64(records[:]) != r.records || !bytes.Equal(sum[:], want) && !r.salvaged {
		return r.corrupt(nil, "checksum mismatch")
	}

	r.recordStart = r.offset
	switch _, err := r.in.ReadByte(); {
	case err == nil:
		return r.corrupt(nil, "trailing data")
	case !errors.Is(err, io.EOF):
		return err
	}

	r.ended = true
	return io.EOF
}

func (r *Reader) readHeader() (kind byte, size int, err error) {
	r.recordStart = r.offset
	var head [recordHeaderLen]byte
	if err := r.readFull(head[:]); err != nil {
		return 0, 0, err
	}
	length := binary.BigEndian.Uint32(head[1:]) // may not fit a 32-bit int
	if length > maxRecord {
		return 0, 0, r.corrupt(nil, "record of %d bytes is too large", length)
	}
	return head[0], int(length), nil
}

// readBody reads a record body, which is valid until the next call.
func (r *Reader) readBody(size int) ([]byte, error) {
	if cap(r.buffer) < size {
		r.buffer = make([]byte, size)
	}
	body := r.buffer[:size]
	return body, r.readFull(body)
}

// readFull fills buf and adds it to the checksum.
func (r *Reader) readFull(buf []byte) error {
	if _, err := io.ReadFull(r.in, buf); err != nil {
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return r.corrupt(nil, "unexpected end of file")
		}
		return err
	}
	r.sum.Write(buf)
	r.offset += int64(len(buf))
	return nil
}
