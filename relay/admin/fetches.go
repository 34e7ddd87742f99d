package admin

import (
	"cmp"
	"context"
	"time"
)

// A Fetch says how far a device has fetched a stream. The relay cannot know what the device's
// apps have applied.
type Fetch struct {
	StreamRef
	KeyID    string    `json:"key_id,omitempty"` // empty for the clients without a key
	Device   string    `json:"device,omitempty"` // the key's name
	Position uint64    `json:"position"`         // the furthest that the relay has served or was shown, or where the device is stuck
	Head     uint64    `json:"head"`
	Time     time.Time `json:"time"` // of the last fetch; zero if the device was only refused

	// Refusal, if not nil, keeps the device from using the stream until a person acts. A stuck device has one too.
	Refusal *Refusal `json:"refusal,omitempty"`
}

// Behind returns the number of entries after the fetched position.
func (f Fetch) Behind() uint64 { return f.Head - min(f.Position, f.Head) }

// Reader returns the device's name for a sentence.
func (f Fetch) Reader() string { return cmp.Or(f.Device, f.KeyID, "a client without a key") }

var listFetches = declare(Route{Pattern: "GET /fetches", Params: "space name"}, Owner.Fetches)

// Fetches implements [Owner].
func (c Client) Fetches(ctx context.Context, stream StreamRef) ([]Fetch, error) {
	return listFetches.call(ctx, c, stream)
}
