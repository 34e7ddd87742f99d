package state

import (
	"hash/crc32"
	"iter"

	"zombiezen.com/go/sqlite"

	"hearth/relay/protocol"
)

// Access is the hash of an access key. It is zero in a file of release 0.12 or earlier.
type Access [32]byte

// Hold hides the queue, because it may belong to another account. Enqueue, Next and Queued then
// use the held batches of access, which are stored apart from the queue. Claim and both resets end
// the hold. The hold itself is not stored.
func (f *File) Hold(access Access) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.holder = access[:]
}

// IsHeld reports whether the queue is hidden.
func (f *File) IsHeld() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.holder != nil
}

// Claim records access, and moves its held batches to the end of the queue.
func (f *File) Claim(access Access) error {
	return f.endHold(func() error {
		if err := f.release(access[:]); err != nil {
			return err
		}
		return f.saveAccess(access)
	})
}

// endHold runs a transaction, and ends the hold if the transaction commits.
func (f *File) endHold(work func() error) error {
	if err := f.transact(work); err != nil {
		return err
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	f.holder = nil
	return nil
}

func (f *File) saveAccess(access Access) error {
	return f.exec("REPLACE INTO access VALUES (1, ?)", access[:])
}

// putHeld appends batches to the held batches of the holder.
func (f *File) putHeld(batches iter.Seq[protocol.Batch]) error {
	var first int64
	err := f.query("SELECT max(first + entries) FROM held WHERE access = ?", func(row *sqlite.Stmt) error {
		first = row.ColumnInt64(0)
		return nil
	}, f.holder)
	if err != nil {
		return err
	}

	for b := range batches {
		body := b.Append(nil)
		if err := f.exec("INSERT INTO held VALUES (?, ?, ?, ?, ?)", f.holder, first, b.Entries.Len(), crc32.ChecksumIEEE(body), body); err != nil {
			return err
		}
		first += int64(b.Entries.Len())
	}
	return nil
}

// release moves the held batches of access to the end of the queue.
func (f *File) release(access []byte) error {
	next, err := f.nextNumber()
	if err != nil {
		return err
	}

	if err := f.exec("INSERT INTO queue SELECT first + ?, entries, checksum, batch FROM held WHERE access = ?", next, access); err != nil {
		return err
	}
	return f.deleteHeld(access)
}

func (f *File) deleteHeld(access []byte) error {
	return f.exec("DELETE FROM held WHERE access = ?", access)
}
