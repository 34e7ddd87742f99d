package browse

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/store"
)

// Record is an entry or an event.
type Record struct {
	Position  uint64
	Time      time.Time // an event's ts, or when the entry was written
	Epoch     uint32
	Size      int    // stored bytes
	Link      string // lowercase hexadecimal
	EndsBatch bool
	Writer    string // ID of the access key, if any

	// Only events have these fields.
	ID, Type string
	Actor    admin.Actor

	State   State
	Data    []byte // the stored bytes
	Content []byte // the event without its envelope, the decrypted item, or else Data
	Partial bool   // Data and Content hold only their start; see [Query.Preview]

	Change *Change // nil without [Query.Changes]
}

// State says whether a record's content is readable.
type State uint8

// States.
const (
	Plain      State = iota
	Decrypted        // an item of an unlocked stream
	Encrypted        // an item of a locked stream
	StreamKey        // a key entry
	Unreadable       // an entry that the key does not open, or an invalid envelope
)

func (s State) String() string {
	return [...]string{"plain", "decrypted", "encrypted", "stream key", "unreadable"}[s]
}

func (s State) readable() bool { return s == Plain || s == Decrypted }

// stateOf recognizes the encrypted formats in a stored entry.
func stateOf(data []byte) State {
	if seal.IsItem(data) {
		return Encrypted
	}
	if !seal.IsKeyEntry(data) {
		return Plain
	}
	if _, err := seal.ParseKeyEntry(data); err != nil {
		return Plain
	}
	return StreamKey
}

func (r Record) isEvent() bool { return r.ID != "" }

// isRelayEvent reports whether the relay has published the record itself, as it does rule_fired.
func (r Record) isRelayEvent() bool { return store.IsReservedType(r.Type) }

func newRecord(m admin.ScanMatch) Record {
	return Record{
		Position: m.Position, Time: m.WrittenAt, Epoch: m.Epoch, Size: m.Size, Link: m.Link,
		EndsBatch: m.EndsBatch, Writer: m.Writer, Data: m.Data, Content: m.Data, Partial: len(m.Data) < m.Size,
	}
}

// entryRecord decodes an entry. The key is nil for a locked or plain stream.
func entryRecord(m admin.ScanMatch, key *seal.Key) Record {
	r := newRecord(m)
	r.State = stateOf(m.Data)
	if key == nil || r.State == StreamKey {
		return r
	}

	item, _, err := key.OpenItem(bytes.Clone(m.Data), m.Epoch)
	if err != nil {
		r.State = Unreadable
		return r
	}
	r.State = Decrypted
	r.Content = item
	return r
}

// eventRecord decodes an event.
func eventRecord(m admin.ScanMatch, actors actorCache) Record {
	r := newRecord(m)
	data := m.Data
	if r.Partial {
		data = append(slices.Clip(data), "}}"...) // ReadEnvelope checks only the end of the event
	}
	e, err := store.ReadEnvelope(data)
	if err != nil {
		r.State = Unreadable
		return r
	}

	r.Time = e.TS
	r.ID = e.ID
	r.Type = eventType(e)
	r.Actor = actors.parse(e.Actor)
	r.Content = e.Event
	if r.Partial {
		r.Content = e.Event[:len(e.Event)-1]
	}
	return r
}

func eventType(e store.Envelope) string {
	name, err := store.Text(e.Type)
	if err != nil {
		return string(e.Type)
	}
	return name
}

// actorCache holds up to maxMatches actors by their JSON. Each run of a rule has its own.
type actorCache map[string]admin.Actor

func (c actorCache) parse(data []byte) admin.Actor {
	actor, ok := c[string(data)]
	if !ok {
		if len(c) >= maxMatches {
			clear(c)
		}
		actor = ParseActor(data)
		c[string(data)] = actor
	}
	return actor
}

// EntryActor returns the actor by which [Query.Actor] selects the entries of an access key. The ID
// is empty for the entries that were written without a key.
func EntryActor(keyID string) admin.Actor {
	if keyID == "" {
		return admin.Actor{Kind: "user", ID: "local"}
	}
	return admin.Actor{Kind: "source", ID: keyID}
}

// ParseActor decodes the actor of an envelope. All runs of one rule map to the same actor.
func ParseActor(data []byte) admin.Actor {
	var a struct {
		Kind     string `json:"kind"`
		ID       string `json:"id"`
		ClientID string `json:"client_id"`
		Name     string `json:"name"`
	}
	if json.Unmarshal(data, &a) != nil {
		return admin.Actor{Kind: "unknown"}
	}

	switch a.Kind {
	case "user":
		return admin.Actor{Kind: a.Kind, ID: a.ID, Name: a.Name}
	case "external_agent":
		return admin.Actor{Kind: a.Kind, ID: a.ClientID, Name: a.Name}
	default:
		return admin.Actor{Kind: a.Kind, ID: a.Name, Name: a.Name}
	}
}
