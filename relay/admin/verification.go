package admin

import (
	"slices"
	"time"
)

// Verification is the result of verifying stored data.
type Verification struct {
	Streams int           `json:"streams"`
	Entries uint64        `json:"entries"`
	Bytes   uint64        `json:"bytes"` // total size of the entries
	Took    time.Duration `json:"took_ns"`

	Blobs     uint64 `json:"blobs,omitempty"`      // found intact
	BlobBytes uint64 `json:"blob_bytes,omitempty"` // their total size

	// Whole reports whether the database pages were checked too. They always are for a
	// stopped relay or a backup. A running relay checks them only in a small database,
	// because the check delays writers.
	Whole bool `json:"whole"`

	// Damaged lists the corrupt streams.
	Damaged []Damage `json:"damaged"`

	// Faults describes problems outside the streams' entries, in complete sentences.
	Faults []string `json:"faults"`

	// BlobFaults lists the Faults about lost blobs, which a repair may replace. OutageFault is
	// the one that says why other blobs were not checked, if any. The rest are about the database.
	BlobFaults  []string `json:"blob_faults,omitempty"`
	OutageFault string   `json:"outage_fault,omitempty"`
}

// WithoutBlobFaults returns v as it is once its lost blobs are replaced.
func (v Verification) WithoutBlobFaults() Verification {
	v.Faults = slices.DeleteFunc(slices.Clone(v.Faults), func(f string) bool { return slices.Contains(v.BlobFaults, f) })
	v.BlobFaults = nil
	return v
}

// Sound reports whether no problem was found.
func (v Verification) Sound() bool { return len(v.Damaged) == 0 && len(v.Faults) == 0 }
