package sqlite

import "zombiezen.com/go/sqlite/sqlitex"

// A checkpoint copies the WAL into the database file. Commits do not depend on it: they are
// durable once the WAL is synced. There are three occasions:
//
//   - SQLite checkpoints after a commit if the WAL has autoCheckpointPages pages. It skips
//     frames that readers need, so under constant reads it never completes.
//   - If the WAL therefore exceeds maxWALSize, the writer waits for readers and truncates it.
//   - Closing a Store or Loader truncates it, so that the database file alone is complete.
const (
	autoCheckpointPages = 1000     // about 4 MB
	maxWALSize          = 64 << 20 // in bytes
)

// truncateWAL waits up to busyTimeout for readers, checkpoints the WAL and empties it.
const truncateWAL = "PRAGMA wal_checkpoint(TRUNCATE)"

// checkpointWAL checkpoints and truncates the WAL once it exceeds the limit. It waits for
// current readers, which read one page each. If another program's reader blocks it, it
// retries after the WAL has grown by maxWALSize.
func (w *writer) checkpointWAL() {
	size := fileSize(w.path + walSuffix)
	if size <= w.walLimit {
		return
	}

	if err := sqlitex.ExecuteTransient(w.conn, truncateWAL, nil); err != nil {
		w.logger.Warn("WAL checkpoint failed", "bytes", size, "error", err)
	}
	w.walLimit = fileSize(w.path+walSuffix) + maxWALSize
}
