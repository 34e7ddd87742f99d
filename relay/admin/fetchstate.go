package admin

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/internal/data/foldername"
	"hearth/relay/protocol"
)

// KeylessReaders explains the [Fetch] that has no key.
const KeylessReaders = "All clients without a key count as one reader; give each app its own access key to tell them apart."

// A FetchID names a device and a stream.
type FetchID struct {
	StreamRef
	KeyID string `json:"key_id,omitempty"` // empty for the clients without a key
}

// ID returns the device and the stream of f.
func (f Fetch) ID() FetchID { return FetchID{StreamRef: f.StreamRef, KeyID: f.KeyID} }

// UpToDate reports whether the device has fetched everything and is not refused.
func (f Fetch) UpToDate() bool { return f.Refusal == nil && f.Behind() == 0 }

// Stuck reports whether the device has stopped before an entry of a newer epoch. See [Refusal.Stuck].
func (f Fetch) Stuck() bool { return f.Refusal != nil && f.Refusal.Stuck() }

// State returns "up to date", "40 behind", "stuck at position 2, before epoch 3" or "refused at
// position 12 (cursor_ahead)". A refused append has no position, so the text names the epoch.
func (f Fetch) State() string {
	if f.UpToDate() {
		return "up to date"
	}
	if f.Refusal == nil {
		return formatCount(f.Behind()) + " behind"
	}

	if f.Stuck() {
		return fmt.Sprintf("stuck at position %s, before epoch %d", formatCount(f.Refusal.Position), f.Refusal.Epoch)
	}
	if f.Refusal.Code == protocol.EpochBehind {
		return fmt.Sprintf("refused for an epoch below %d (%s)", f.Refusal.Epoch, f.Refusal.Code)
	}
	position := f.Refusal.Position
	if position == 0 {
		return fmt.Sprintf("refused (%s)", f.Refusal.Code)
	}
	return fmt.Sprintf("refused at position %s (%s)", formatCount(position), f.Refusal.Code)
}

// formatCount adds thousands separators. A client's position may not fit in an int64.
func formatCount(n uint64) string { return humanize.BigComma(new(big.Int).SetUint64(n)) }

// DeviceState summarizes the states of one device, which must not be empty, as in "40 behind in notes".
func DeviceState(fetches []Fetch) string {
	const maxNamed = 2 // streams that fit a line

	pending := slices.DeleteFunc(slices.Clone(fetches), Fetch.UpToDate)
	if len(pending) == 0 {
		return fetches[0].State() + " in " + english.Plural(len(fetches), "stream", "streams")
	}

	var parts []string
	for _, f := range pending[:min(len(pending), maxNamed)] {
		parts = append(parts, f.State()+" in "+foldername.Readable(f.Name))
	}
	if more := len(pending) - maxNamed; more > 0 {
		parts = append(parts, "not up to date in "+english.Plural(more, "more stream", "more streams"))
	}
	return strings.Join(parts, ", ")
}

// FetchesByKey groups a list by key ID, and keeps its order.
func FetchesByKey(list []Fetch) map[string][]Fetch {
	byKey := make(map[string][]Fetch)
	for _, f := range list {
		byKey[f.KeyID] = append(byKey[f.KeyID], f)
	}
	return byKey
}

// RefusedDevices returns the refused and stuck entries of list, so a device appears once for each such
// stream. It omits the clients without a key, who need no attention because any program can be one.
func RefusedDevices(list []Fetch) (refused []Fetch) {
	for _, f := range list {
		if f.Refusal != nil && f.KeyID != "" {
			refused = append(refused, f)
		}
	}
	return refused
}

var dismissRefusals = declareCommand(Route{Pattern: "POST /fetches/dismiss", MaxBody: maxText}, Owner.DismissRefusals)

// DismissRefusals implements [Owner].
func (c Client) DismissRefusals(ctx context.Context, list []FetchID) error {
	return dismissRefusals.do(ctx, c, list)
}
