// Package sqlite implements [store.Store] in one SQLite file.
//
// One goroutine owns the write connection. It applies all queued operations in one
// transaction and responds after the fsync (group commit). Readers use short snapshots on
// a pool of connections. Each row holds a segment of entries in wire encoding, so pages
// need no re-encoding. Triggers keep streams append-only.
//
// Some table names differ from the terms used in the code:
//
//   - run holds segments
//   - firing holds automation runs
//   - letter holds dead letters
//   - batch is the dedup index, and recent is its write buffer
package sqlite
