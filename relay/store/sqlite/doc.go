// Package sqlite implements [store.Store] in one SQLite file.
//
// One goroutine owns the write connection. It applies all queued operations in one
// transaction and responds after the fsync (group commit). Readers use short snapshots on
// a pool of connections. Each row holds a segment of entries in wire encoding, so pages
// need no re-encoding. Triggers keep streams append-only. The file is not memory-mapped,
// because a truncation would then crash the process.
//
// # Terms
//
// A segment is one row of consecutive entries of a stream, with one writer and one time.
//
// The head is the last position that readers see. The tail is the last position that is stored.
// They differ while a large batch is incomplete. The tail cache is unrelated: it holds the newest
// entries up to the head.
//
// An operation is one write, and a group is the operations of one transaction. A large operation
// takes several steps, one per transaction. A refusal rejects one operation before it has changed
// anything; any other error rolls the group back.
//
// The dedup index finds a repeated batch or event ID by a part of its hash. New keys wait in the
// dedup buffer until a flush moves them to the index in sorted order.
//
// The inventory lists the blobs of each stream. Their content is outside the database. Triggers keep
// each stream's totals, so status, quota and startup do not depend on the number of blobs.
//
// The lineage lists the database's timelines. A restore, an erasure or a repair with a loss starts
// a new timeline, and backups are pruned only within a lineage.
//
// In a [Repair], a gap is a range of a stream's entries that is unreadable or altered. A cut ends
// the stream before a gap that no backup fills.
//
// Some table names differ from the terms used in the code:
//
//   - run holds segments
//   - firing holds automation runs
//   - letter holds dead letters
//   - batch is the dedup index, and recent is its write buffer
//
// # Invariants
//
//   - A write is acknowledged only after fsync or fdatasync. Each operation is atomic, and a refused
//     operation does not fail the others in the same commit.
//   - Entries leave the disk's last megabytes free, so that the relay can still start and erase.
//   - An erasure or a repair builds a new database. A corrupt, newer or altered database is refused
//     and left untouched.
//   - The store checks the link of each event that it returns, and a mismatch marks the stream as corrupt.
//   - A cursor move without any result is saved later, but before any rule changes (lazyCursors).
package sqlite
