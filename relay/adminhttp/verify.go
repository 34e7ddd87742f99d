package adminhttp

import (
	"context"
	"time"

	"hearth/relay/admin"
)

// Verification is the JSON form of [admin.Verification].
type Verification struct {
	Sound   bool          `json:"sound"`
	Streams int           `json:"streams"`
	Entries uint64        `json:"entries"`
	Bytes   uint64        `json:"bytes"`
	Took    time.Duration `json:"took_ns"`
	Whole   bool          `json:"whole"`
	Damaged []Damage      `json:"damaged"`
	Faults  []string      `json:"faults"`

	Blobs     uint64 `json:"blobs,omitempty"`
	BlobBytes uint64 `json:"blob_bytes,omitempty"`
}

// VerificationOf converts v to its JSON form.
func VerificationOf(v admin.Verification) Verification {
	return Verification{
		v.Sound(), v.Streams, v.Entries, v.Bytes, v.Took, v.Whole, mapSlice(v.Damaged, DamageOf), nonNil(v.Faults), v.Blobs, v.BlobBytes,
	}
}

// Console converts v to the console type.
func (v Verification) Console() admin.Verification {
	return admin.Verification{
		Streams: v.Streams, Entries: v.Entries, Bytes: v.Bytes, Took: v.Took, Whole: v.Whole,
		Damaged: mapSliceOrNil(v.Damaged, Damage.Console), Faults: nilIfEmpty(v.Faults), Blobs: v.Blobs, BlobBytes: v.BlobBytes,
	}
}

var errVerifyRunning = busy("a verification is already running: try again when it has finished")

func verifyJob(c admin.Relay, only admin.StreamRef) job[Verification] {
	return func(ctx context.Context, progress func(done, total uint64)) (Verification, error) {
		v, err := c.Verify(ctx, only, progress)
		return VerificationOf(v), err
	}
}

// Verify implements [admin.Relay].
func (c *Client) Verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	path := "verify"
	if only != (admin.StreamRef{}) {
		path += "?" + streamQuery(only).Encode()
	}
	v, err := runJob[Verification](ctx, c, path, progress)
	return v.Console(), err
}
