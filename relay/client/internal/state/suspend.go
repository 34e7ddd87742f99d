package state

import (
	"hash/crc32"
	"iter"

	"zombiezen.com/go/sqlite"

	"hearth/relay/protocol"
)

// Access is the hash of an access key. It is zero in a file of release 0.12 or earlier.
type Access [32]byte

// Suspend hides the queue, because it may belong to another account. Enqueue, Next and Queued then
// use the unclaimed batches of access, which are in the table "held". Claim and both resets end
// the suspension. The suspension itself is not stored.
func (f *File) Suspend(access Access) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.suspendedBy = access[:]
}

// IsSuspended reports whether the queue is hidden.
func (f *File) IsSuspended() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.suspendedBy != nil
}

// Claim records access, and moves its unclaimed batches to the end of the queue.
func (f *File) Claim(access Access) error {
	return f.endSuspension(func() error {
		if err := f.release(access[:]); err != nil {
			return err
		}
		return f.saveAccess(access)
	})
}

// endSuspension runs a transaction, and ends the suspension if the transaction commits.
func (f *File) endSuspension(work func() error) error {
	if err := f.transact(work); err != nil {
		return err
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	f.suspendedBy = nil
	return nil
}

func (f *File) saveAccess(access Access) error {
	return f.exec("REPLACE INTO access VALUES (1, ?)", access[:])
}

// putUnclaimed appends batches to the unclaimed batches of f.suspendedBy.
func (f *File) putUnclaimed(batches iter.Seq[protocol.Batch]) error {
	var first int64
	err := f.query("SELECT max(first + entries) FROM held WHERE access = ?", func(row *sqlite.Stmt) error {
		first = row.ColumnInt64(0)
		return nil
	}, f.suspendedBy)
	if err != nil {
		return err
	}

	for b := range batches {
		body := b.Append(nil)
		if err := f.exec("INSERT INTO held VALUES (?, ?, ?, ?, ?)", f.suspendedBy, first, b.Entries.Len(), crc32.ChecksumIEEE(body), body); err != nil {
			return err
		}
		first += int64(b.Entries.Len())
	}
	return nil
}

// release moves the unclaimed batches of access to the end of the queue.
func (f *File) release(access []byte) error {
	next, err := f.nextNumber()
	if err != nil {
		return err
	}

	if err := f.exec("INSERT INTO queue SELECT first + ?, entries, checksum, batch FROM held WHERE access = ?", next, access); err != nil {
		return err
	}
	return f.deleteUnclaimed(access)
}

func (f *File) deleteUnclaimed(access []byte) error {
	return f.exec("DELETE FROM held WHERE access = ?", access)
}
