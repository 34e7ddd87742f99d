package state

import (
	"errors"
	"hash/crc32"
	"iter"

	"zombiezen.com/go/sqlite"

	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

const (
	// maxReceipts bounds the file of a device that never pulls.
	maxReceipts = 1000

	// maxFreePages is the unused space, 32 MiB, that the file keeps for the next batches.
	maxFreePages = 2048

	// firstAside divides the numbers of the queued entries. The batches that Reset has set aside
	// are numbered from here, so they follow the batches that are enqueued later.
	firstAside int64 = 1 << 48
)

// Batch is a queued batch. Every attempt must send the same entries, because the relay
// recognizes a retry by its content.
type Batch struct {
	protocol.Batch
	first int64
}

// end returns the number after that of the batch's last entry.
func (b Batch) end() int64 { return b.first + int64(b.Entries.Len()) }

// Receipt identifies the last entry of a batch that the relay has confirmed. It reveals the
// loss of entries beyond the cursor.
type Receipt struct {
	Seq uint64
	Tag []byte // the end of the entry
}

// Enqueue appends batches to the queue, in front of the batches that are set aside.
func (f *File) Enqueue(batches iter.Seq[protocol.Batch]) error {
	return f.transact(func() error {
		if f.suspendedBy != nil {
			return f.putUnclaimed(batches)
		}

		next, err := f.nextNumber()
		if err != nil {
			return err
		}

		return f.putAll(next, batches)
	})
}

// nextNumber returns the number of the next entry that is enqueued.
func (f *File) nextNumber() (next int64, err error) {
	err = f.query("SELECT first + entries FROM queue WHERE first < ? ORDER BY first DESC LIMIT 1", func(row *sqlite.Stmt) error {
		next = row.ColumnInt64(0)
		return nil
	}, firstAside)
	return next, err
}

// setAside sets the whole queue aside, in its order.
func (f *File) setAside() error {
	if err := f.requeue(); err != nil {
		return err
	}
	return f.exec("UPDATE queue SET first = first + ?", firstAside)
}

// Requeue returns the batches that are set aside to the end of the queue, so that later batches
// follow them. Without such batches, it writes nothing.
func (f *File) Requeue() error { return f.transact(f.requeue) }

func (f *File) requeue() error {
	next, err := f.nextNumber()
	if err != nil {
		return err
	}
	return f.exec("UPDATE queue SET first = first - ?1 + ?2 WHERE first >= ?1", firstAside, next)
}

// putAll stores batches whose entries are numbered from first.
func (f *File) putAll(first int64, batches iter.Seq[protocol.Batch]) error {
	for b := range batches {
		if err := f.put(Batch{b, first}); err != nil {
			return err
		}
		first += int64(b.Entries.Len())
	}
	return nil
}

func (f *File) put(b Batch) error {
	body := b.Append(nil)
	return f.exec("REPLACE INTO queue VALUES (?, ?, ?, ?)", b.first, b.Entries.Len(), crc32.ChecksumIEEE(body), body)
}

// Next returns the batch that follows after, if there is one. The oldest batch follows the zero Batch.
func (f *File) Next(after Batch) (b Batch, found bool, err error) {
	err = f.transact(func() (err error) {
		if f.suspendedBy != nil {
			b, found, err = f.readBatch("SELECT first, checksum, batch FROM held WHERE access = ? AND first >= ? ORDER BY first LIMIT 1", f.suspendedBy, after.end())
		} else {
			b, found, err = f.next(after)
		}
		return err
	})
	return b, found, err
}

func (f *File) next(after Batch) (b Batch, found bool, err error) {
	return f.readBatch("SELECT first, checksum, batch FROM queue WHERE first >= ? ORDER BY first LIMIT 1", after.end())
}

// readBatch returns the batch that a query selects, if there is one.
func (f *File) readBatch(sql string, args ...any) (b Batch, found bool, err error) {
	err = f.query(sql, func(row *sqlite.Stmt) (err error) {
		body := blob(row, 2)
		// Once sent, a corrupt entry would stop every reader permanently.
		if int64(crc32.ChecksumIEEE(body)) != row.ColumnInt64(1) {
			return errors.New("a queued batch is corrupt")
		}
		b.first = row.ColumnInt64(0)
		found = true
		b.Batch, err = protocol.DecodeBatch(body)
		return err
	}, args...)
	return b, found, err
}

// convertAll replaces each queued batch with its conversion, which must have as many entries.
func (f *File) convertAll(convert func(protocol.Batch) (protocol.Batch, error)) error {
	b, found, err := f.next(Batch{})
	for ; found && err == nil; b, found, err = f.next(b) {
		converted, err := convert(b.Batch)
		if err != nil {
			return err
		}
		if err := f.put(Batch{converted, b.first}); err != nil {
			return err
		}
	}
	return err
}

// Replace replaces a batch with batches that have the same number of entries in total.
func (f *File) Replace(b Batch, batches iter.Seq[protocol.Batch]) error {
	return f.transact(func() error { return f.putAll(b.first, batches) })
}

// Split replaces a batch of at least two entries with its halves.
func (f *File) Split(b Batch) error {
	head, tail := b, b
	head.Entries = protocol.Entries{}
	for range b.Entries.Len() / 2 {
		var data []byte
		data, tail.Entries = tail.Entries.Next()
		head.Entries = head.Entries.Add(data)
		tail.first++
	}

	return f.transact(func() error {
		if err := f.put(head); err != nil {
			return err
		}
		return f.put(tail)
	})
}

// Confirm replaces a batch with a receipt. last is the position of its last entry.
func (f *File) Confirm(b Batch, last uint64) error {
	var tag []byte
	for data := range b.Entries.All() {
		tag = data[len(data)-seal.TagSize:]
	}

	return f.transact(func() error {
		if err := f.exec("DELETE FROM queue WHERE first = ?", b.first); err != nil {
			return err
		}
		if err := f.exec("INSERT INTO receipts (seq, tag) VALUES (?, ?)", last, tag); err != nil {
			return err
		}
		if err := f.exec("DELETE FROM receipts WHERE id <= last_insert_rowid() - ?", maxReceipts); err != nil {
			return err
		}
		return f.shrink()
	})
}

// shrink releases the space of a large queue once it is empty.
func (f *File) shrink() error {
	var free int
	err := f.query("SELECT * FROM pragma_freelist_count WHERE NOT EXISTS (SELECT 1 FROM queue)", func(row *sqlite.Stmt) error {
		free = row.ColumnInt(0)
		return nil
	})
	if err != nil || free <= maxFreePages {
		return err
	}
	return f.exec("PRAGMA incremental_vacuum")
}

// Receipts returns the receipts of the batches that are not yet acknowledged.
func (f *File) Receipts() (receipts []Receipt, err error) {
	err = f.transact(func() error {
		return f.query("SELECT seq, tag FROM receipts", func(row *sqlite.Stmt) error {
			receipts = append(receipts, Receipt{uint64(row.ColumnInt64(0)), blob(row, 1)})
			return nil
		})
	})
	return receipts, err
}

// Queued returns the number and the encoded size of the queued entries.
func (f *File) Queued() (entries int, bytes int64, err error) {
	sum := func(row *sqlite.Stmt) error {
		entries = row.ColumnInt(0)
		bytes = row.ColumnInt64(1)
		return nil
	}

	err = f.transact(func() error {
		if f.suspendedBy != nil {
			return f.query("SELECT sum(entries), sum(length(batch)) FROM held WHERE access = ?", sum, f.suspendedBy)
		}
		return f.query("SELECT sum(entries), sum(length(batch)) FROM queue", sum)
	})
	return entries, bytes, err
}
