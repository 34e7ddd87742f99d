package automation

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"strconv"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// keylessWriter is the actor name for entries written without a key.
const keylessWriter = "local"

// renderedEntry is an entry's envelope in parts, so that a large payload is copied only
// once, into the outgoing message.
type renderedEntry struct {
	seq  uint64
	link protocol.Link
	head []byte // everything before data
	data []byte // an opaque entry's data, to be encoded in base64; may be nil
	tail string // ends with the envelope's closing brace
}

// renderEvent wraps an event, which is stored as its envelope.
func renderEvent(e protocol.Entry) renderedEntry {
	end := len(e.Data) - 1
	return renderedEntry{seq: e.Seq, link: e.Link, head: e.Data[:end], tail: "}"}
}

// opaqueRenderer renders a stream's opaque entries as envelopes.
type opaqueRenderer struct {
	identity    protocol.Identity
	streamID    []byte // a JSON string
	withoutData bool
}

func newOpaqueRenderer(stream string, identity protocol.Identity, withoutData bool) *opaqueRenderer {
	return &opaqueRenderer{identity: identity, streamID: store.AppendID(nil, stream), withoutData: withoutData}
}

// render renders an entry as an [EntryEvent].
func (o *opaqueRenderer) render(r store.Record) renderedEntry {
	id := fmt.Appendf(make([]byte, 0, 64), `"%s.%d"`, o.identity, r.Seq)
	ts := store.AppendTime(make([]byte, 0, 32), r.WrittenAt)
	writer := r.Writer
	writer = cmp.Or(writer, keylessWriter)
	origin := append(append(make([]byte, 0, 256), `"stream_id":`...), o.streamID...)
	origin = store.AppendID(append(origin, `,"actor":{"kind":"source","name":`...), writer)
	origin = append(origin, `},"causation":null`...)

	event := strconv.AppendUint(append(make([]byte, 0, 256), `{"type":"entry","epoch":`...), uint64(r.Epoch), 10)
	event = strconv.AppendInt(append(event, `,"size":`...), int64(len(r.Data)), 10)
	event = hex.AppendEncode(append(event, `,"link":"`...), r.Link[:])

	s := renderedEntry{seq: r.Seq, link: r.Link, tail: `"}}`}
	if !o.withoutData {
		event = append(event, `","data":"`...)
		s.data = r.Data
	}
	s.head = store.AppendEnvelope(make([]byte, 0, 768), r.Seq, id, ts, origin, id, event)
	s.head = s.head[:len(s.head)-1] // the closing brace is in tail
	return s
}

// size returns the encoded length.
func (s renderedEntry) size() int {
	return len(s.head) + base64.StdEncoding.EncodedLen(len(s.data)) + len(s.tail)
}

func (s renderedEntry) append(dst []byte) []byte {
	dst = append(dst, s.head...)
	if len(s.data) > 0 {
		dst = base64.StdEncoding.AppendEncode(dst, s.data)
	}
	return append(dst, s.tail...)
}

// scanCost returns the bytes that count against maxScanBytes.
func (s renderedEntry) scanCost() int { return len(s.head) + len(s.data) }

// clone copies the entry, so that it does not retain the whole read buffer.
func (s renderedEntry) clone() renderedEntry {
	s.head, s.data = bytes.Clone(s.head), bytes.Clone(s.data)
	return s
}

// Fragments that turn an envelope into an event frame (docs/protocol/events.md, "Following"). The
// cursor is an extension.
const (
	framePrefix  = `{"type":"event",`
	cursorPrefix = `,"cursor":"`
	cursorSuffix = `"}`
)

// eventFrame is an entry rendered as a frame for subscribers.
type eventFrame struct {
	renderedEntry
	cursor string // the entry's cursor; empty during the replay
}

// size returns the encoded length.
func (f eventFrame) size() int {
	size := len(framePrefix) - len("{") + f.renderedEntry.size()
	if f.cursor != "" {
		size += len(cursorPrefix) + len(f.cursor) + len(cursorSuffix) - len("}")
	}
	return size
}

func (f eventFrame) append(dst []byte) []byte {
	dst = append(dst, framePrefix...)
	f.head = f.head[len("{"):]
	dst = f.renderedEntry.append(dst)
	if f.cursor == "" {
		return dst
	}
	dst = append(dst[:len(dst)-len("}")], cursorPrefix...)
	return append(append(dst, f.cursor...), cursorSuffix...)
}
