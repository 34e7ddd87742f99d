package refusal

import (
	"cmp"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// ownerReasons has the owner's words for the causes whose message refers a device to the owner.
var ownerReasons = map[cause.Code]string{
	cause.BlobsOffline:  "the relay cannot reach its blob store: check the disk or bucket",
	cause.BucketFull:    "the relay's bucket is full: raise its quota or free up space",
	cause.CorruptStream: "the stream is corrupt: choose Repair on Overview, or run hearth verify --repair",
	cause.Erased:        "the stream was erased, and its name is blocked until you release it",
	cause.Expired:       "this key has expired",
	cause.LocalOnly:     "this relay accepts local clients only: you can share it with the network",
	cause.NoKey:         "this relay requires a key",
	cause.NoSpace:       "the relay's disk is full: free up space",
	cause.OwnerOnly:     "the client needs the owner token for this request",
	cause.Quota:         "the write would exceed the quota of the space: raise the quota",
	cause.ReadOnly:      "this key is read-only",
	cause.Revoked:       "this key was revoked",
	cause.UnknownKey:    "unknown key",
}

// Reason returns the message of a refusal with the given cause, as the relay's owner should read
// it. An administrator counts as the owner.
func Reason(code cause.Code, message string) string { return cmp.Or(ownerReasons[code], message) }

// ExplainToOwner is like [Explain], but quotes the [Reason] instead of the message.
func ExplainToOwner(r admin.Refusal) Explanation {
	r.Message = Reason(r.Cause, r.Message)
	return Explain(r)
}
