package foldersync

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/data/foldername"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// An entry is the magic, the format byte and a CBOR map; see docs/design/sync.md.
const entryMagic = foldername.EntryMagic

// format is the storage format of a stream.
type format byte

const (
	format1 format = 1 // content is in the entries
	format2 format = 2 // content is in blobs
)

const (
	// entrySize is the size in bytes at which an entry is full. In format 1, fetching one
	// chunk downloads its whole entry.
	entrySize = 1 << 20

	// listLength is the number of chunks in a part of a long chunk list.
	listLength = 8192

	// maxChunks is the number of chunks in the largest file.
	maxChunks = MaxFileSizeLimit/minChunk2 + 1

	// pieceBytes is the most that a chunk or piece takes in a list.
	pieceBytes = 40
)

// entry is the unit of the log. Readers apply its fields in this order. Format 1 has only
// Chunks and Records, and format 2 has all but Chunks.
type entry struct {
	format format

	Start   *start            `cbor:"8,keyasint,omitempty"`
	Keys    streamKeys        `cbor:"11,keyasint,omitempty"` // beside Start, which the index stores unencrypted
	MovedTo string            `cbor:"9,keyasint,omitempty"`  // ends a stream of either format
	After   string            `cbor:"10,keyasint,omitempty"` // the cursor that MovedTo must follow
	Chunks  [][]byte          `cbor:"1,keyasint,omitempty"`
	Blobs   []announcement    `cbor:"3,keyasint,omitempty"`
	Lists   [][]chunk         `cbor:"4,keyasint,omitempty"`
	History []cbor.RawMessage `cbor:"5,keyasint,omitempty"` // versions from before a move; never heads
	Records []cbor.RawMessage `cbor:"2,keyasint,omitempty"`
	Purges  []purge           `cbor:"7,keyasint,omitempty"`
	Retire  *retirement       `cbor:"6,keyasint,omitempty"`
}

// ends reports whether the entry, which was read as at, ends its stream. A seal binds no
// position, so a move that does not follow its cursor is a replay.
func (e entry) ends(at client.Entry) bool { return e.MovedTo != "" && e.After == at.Previous.String() }

// start marks the first entry of a stream of format 2.
type start struct {
	From []string `cbor:"1,keyasint,omitempty"` // the streams from which the folder has moved
	Lost []hash   `cbor:"2,keyasint,omitempty"` // of the public keys to which the stream's key must not be wrapped
}

// announcement lists the pieces of a stored blob, in order.
type announcement struct {
	_      struct{} `cbor:",toarray"`
	ID     client.BlobID
	Pieces []piece
}

// piece is a compressed and sealed chunk.
type piece struct {
	_      struct{} `cbor:",toarray"`
	Hash   hash
	Length uint32
}

// retirement names blobs that are about to be deleted.
type retirement struct {
	_     struct{} `cbor:",toarray"`
	After string   // the cursor that the entry must follow
	Blobs []client.BlobID
}

// purge names a version whose content must leave the relay and not return.
type purge struct {
	_       struct{} `cbor:",toarray"`
	Version hash     // the version's ID in every stream that holds it
	Content hash     // the ID of the file's content
	Size    int64
}

// The options are valid. encoding is deterministic, so that the index can compare records as bytes.
var (
	encoding, _ = cbor.CoreDetEncOptions().EncMode()
	decoding, _ = cbor.DecOptions{MaxArrayElements: maxChunks}.DecMode()
)

func encode[T entry | start | record | formerHead | keptNamesake | announcement | []chunk](value T) []byte {
	data, err := encoding.Marshal(value)
	if err != nil {
		panic(err) // these types always encode
	}
	return data
}

func encodeEntry(e entry) []byte {
	return slices.Concat([]byte(entryMagic), []byte{byte(e.format)}, encode(e))
}

func decodeEntry(data []byte) (e entry, err error) {
	body, ok := bytes.CutPrefix(data, []byte(entryMagic))
	if !ok || len(body) == 0 {
		return e, ErrNotFolder
	}

	e.format = format(body[0])
	if e.format != format1 && e.format != format2 {
		return e, ErrNewerFormat
	}

	if err := decoding.Unmarshal(body[1:], &e); err != nil {
		return entry{}, err
	}
	if e.format == format1 {
		return entry{format: format1, Chunks: e.Chunks, Records: e.Records}, nil
	}

	e.Chunks = nil
	if slices.ContainsFunc(e.Blobs, func(a announcement) bool { return a.size() > protocol.MaxBlob }) {
		return entry{}, errInvalidVersion
	}
	if e.MovedTo != "" {
		_, err = protocol.ParseName(e.MovedTo)
	}
	return e, err
}

func (a announcement) size() (n int64) {
	for _, p := range a.Pieces {
		n += int64(p.Length)
	}
	return n
}

// entryWriter spreads items over entries, in order.
type entryWriter struct {
	entry entry             // being filled; its format is that of all
	marks []cbor.RawMessage // precede its other records
	size  int
	full  [][]byte

	records int // added so far
}

func newEntryWriter(f format) *entryWriter { return &entryWriter{entry: entry{format: f}} }

func (w *entryWriter) addChunk(data []byte) {
	w.entry.Chunks = append(w.entry.Chunks, bytes.Clone(data))
	w.grow(len(data))
}

func (w *entryWriter) addBlobs(blobs []announcement) {
	for _, a := range blobs {
		w.entry.Blobs = append(w.entry.Blobs, a)
		w.grow((1 + len(a.Pieces)) * pieceBytes)
	}
}

func (w *entryWriter) addPurges(purges []purge) {
	for _, p := range purges {
		w.entry.Purges = append(w.entry.Purges, p)
		w.grow(2 * pieceBytes)
	}
}

func (w *entryWriter) addRecord(r record) {
	data := w.encodeRecord(r)
	w.entry.Records = append(w.entry.Records, data)
	w.records++
	w.grow(len(data))
}

// addMarked adds a version and its mark to one entry, so that no reader has the mark as a head.
func (w *entryWriter) addMarked(r, mark record) {
	markData := w.encodeRecord(mark)
	data := w.encodeRecord(r)

	w.marks = append(w.marks, markData)
	w.entry.Records = append(w.entry.Records, data)
	w.records++
	w.grow(len(markData) + len(data))
}

func (w *entryWriter) addHistory(r record) {
	data := w.encodeRecord(r)
	w.entry.History = append(w.entry.History, data)
	w.grow(len(data))
}

// encodeRecord encodes r. It adds a long chunk list in parts, which can span entries.
func (w *entryWriter) encodeRecord(r record) []byte {
	if w.entry.format == format1 || len(r.Chunks) <= listLength {
		return encode(r)
	}

	for part := range slices.Chunk(r.Chunks, listLength) {
		r.Lists = append(r.Lists, sha256.Sum256(encode(part)))
		w.entry.Lists = append(w.entry.Lists, part)
		w.grow(len(part) * pieceBytes)
	}
	r.Chunks = nil
	return encode(r)
}

func (w *entryWriter) grow(n int) {
	w.size += n
	if w.size >= entrySize {
		w.closeEntry()
	}
}

func (w *entryWriter) closeEntry() {
	if w.size > 0 {
		w.entry.Records = append(w.marks, w.entry.Records...)
		w.full = append(w.full, encodeEntry(w.entry))
		w.marks = nil
		w.entry = entry{format: w.entry.format}
		w.size = 0
	}
}

// take returns the entries that were written since the last call.
func (w *entryWriter) take() [][]byte {
	w.closeEntry()
	entries := w.full
	w.full = nil
	return entries
}
