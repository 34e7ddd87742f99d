package store

import "time"

// Verify holds the options of Store.Verify.
type Verify struct {
	// Only restricts the check to one stream, if set.
	Only Ref

	// Workers is the number of hashing goroutines. If 0, the reading goroutine also
	// hashes.
	Workers int

	// Rest throttles the check: it sleeps Rest times as long as it works.
	Rest int

	// Progress, if set, periodically receives the bytes of entry data read and their
	// total. Calls are not concurrent.
	Progress func(done, total uint64)
}

// Verified is the result of Store.Verify.
type Verified struct {
	Streams int
	Entries uint64
	Bytes   uint64 // total size of the entries' data
	Took    time.Duration

	// Whole reports that the pages of the database file were checked too. This is skipped
	// for a large file that is open for writing.
	Whole bool

	// Damaged lists the corrupt streams with their first corrupt position, ordered by
	// space and name.
	Damaged []*CorruptError

	// Faults describes problems that are not specific to a stream.
	Faults []string
}

// Sound reports whether no problem was found.
func (v Verified) Sound() bool { return len(v.Damaged) == 0 && len(v.Faults) == 0 }
