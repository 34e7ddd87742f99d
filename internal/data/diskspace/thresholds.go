package diskspace

import "math"

// The thresholds of a disk, in free bytes. The warnings are the same on every disk.
//
// On a disk without any space, SQLite cannot even open the database, so the owner could not erase
// what has filled it. Writes that lead out of a full disk, or report it, have a lower floor.
// Writes without entries, such as a revocation, have none.
const (
	Low       = 2_000_000_000 // a warning begins; a few days of photos
	Recovered = 320 << 20     // the event disk_ok follows disk_low; the margin prevents flapping
	Reserve   = 256 << 20     // the disk counts as full; a few of the largest batches, each written twice

	FileFloor      Floor = Reserve   // blobs, downloads, backups and imports
	SmallBlobFloor Floor = 128 << 20 // small blobs, so that a note syncs after a video has filled the disk
	EntryFloor     Floor = 64 << 20  // entries and events
	RepackFloor    Floor = 32 << 20  // the blobs of a clean-up
	SystemFloor    Floor = 16 << 20  // system events, and the rules that alert of them
	UpkeepFloor    Floor = 8 << 20   // the entries of a clean-up, a change of a rule, and the end of an attempt
)

// A Floor is the free space that a kind of write leaves on a disk of 1 GiB or more.
type Floor uint64

// Bytes returns the floor for a disk of total bytes. It shrinks in proportion to [ReserveOf].
func (f Floor) Bytes(total uint64) uint64 { return uint64(f) * ReserveOf(total) / Reserve }

// ReserveOf returns [Reserve] for a disk of total bytes, or a quarter of a smaller disk.
func ReserveOf(total uint64) uint64 { return min(total/4, Reserve) }

// Room returns the bytes that files may add to a disk. It is negative within the reserve.
func Room(free, total uint64) int64 {
	if total == 0 { // unknown
		return math.MaxInt64 / 2
	}
	return int64(min(free, math.MaxInt64/2)) - int64(FileFloor.Bytes(total))
}
