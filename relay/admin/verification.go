package admin

import "time"

// Verification is the result of verifying stored data.
type Verification struct {
	Streams int
	Entries uint64
	Bytes   uint64 // total size of the entries
	Took    time.Duration

	Blobs     uint64 // found intact
	BlobBytes uint64 // their total size

	// Whole reports whether the database pages were checked too. They always are for a
	// stopped relay or a backup. A running relay checks them only in a small database,
	// because the check delays writers.
	Whole bool

	// Damaged lists the corrupt streams.
	Damaged []Damage

	// Faults describes problems outside the streams' entries, in complete sentences.
	Faults []string
}

// Sound reports whether no problem was found.
func (v Verification) Sound() bool { return len(v.Damaged) == 0 && len(v.Faults) == 0 }
