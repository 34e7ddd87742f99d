package archive

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// typeRecord is the JSON form of an event type.
type typeRecord struct {
	Space     string    `json:"space"`
	Name      string    `json:"name"`
	Schema    string    `json:"schema"`
	ChangedAt time.Time `json:"changed_at"`
}

// typ validates the record and converts it.
func (r typeRecord) typ() (store.Type, error) {
	t := store.Type{Space: r.Space, Name: r.Name, Schema: []byte(r.Schema), ChangedAt: r.ChangedAt}
	if _, err := protocol.ParseName(r.Space); err != nil {
		return t, fmt.Errorf("invalid space name %.80q", r.Space)
	}
	switch {
	case r.Name == "", len(r.Name) > store.MaxTypeName, !utf8.ValidString(r.Name), strings.ContainsFunc(r.Name, unicode.IsControl):
		return t, fmt.Errorf("invalid type name %.80q", r.Name)
	case len(r.Schema) > store.MaxSchema || !jsontext.Value(r.Schema).IsValid():
		return t, fmt.Errorf("type %q has an invalid schema", r.Name)
	case !validTime(r.ChangedAt):
		return t, fmt.Errorf("type %q has an invalid timestamp", r.Name)
	}
	return t, nil
}

// commandHeaderLen covers a command's key and Unix milliseconds.
const commandHeaderLen = 16 + 8

func appendCommand(dst []byte, c store.SavedResult) []byte {
	dst = binary.BigEndian.AppendUint64(append(dst, c.Key[:]...), uint64(c.At.UnixMilli()))
	return append(dst, c.Result...)
}

// parseCommand decodes and validates a command record.
func parseCommand(b []byte) (c store.SavedResult, ok bool) {
	if len(b) <= commandHeaderLen || len(b) > commandHeaderLen+store.MaxResult {
		return c, false
	}
	copy(c.Key[:], b)
	c.At = time.UnixMilli(int64(binary.BigEndian.Uint64(b[16:]))).UTC()
	c.Result = bytes.Clone(b[commandHeaderLen:])
	result := jsontext.Value(c.Result)
	return c, validTime(c.At) && result.Kind() == '{' && result.IsValid()
}

func (r *Reader) readType(body []byte) (Record, error) {
	var record typeRecord
	if err := json.Unmarshal(body, &record); err != nil || r.verifier != nil || r.isV1 {
		return Record{}, r.corrupt(err, "malformed or misplaced type record")
	}
	t, err := record.typ()
	if err != nil {
		return Record{}, r.corrupt(err, "invalid type record")
	}
	seen := r.types[t.Space]
	if seen == nil {
		seen = make(map[string]bool)
		r.types[t.Space] = seen
	}
	if seen[t.Name] || len(seen) == store.MaxTypes {
		return Record{}, r.corrupt(nil, "type %q is a duplicate or exceeds the type limit", t.Name)
	}
	seen[t.Name] = true
	return Record{Type: &t}, nil
}

func (r *Reader) readCommand(body []byte) (Record, error) {
	c, ok := parseCommand(body)
	if !ok || r.verifier != nil || r.isV1 {
		return Record{}, r.corrupt(nil, "invalid or misplaced command record")
	}
	r.commands++
	c.Seq = r.commands
	return Record{Command: &c}, nil
}
