package state

import (
	"errors"
	"fmt"

	"zombiezen.com/go/sqlite"

	"hearth/internal/data/seal"
	"hearth/relay/protocol"
)

// Record describes the stream.
type Record struct {
	Name     string
	Device   seal.Device
	KeyEntry seal.KeyEntry   // of the highest generation seen
	Cursor   protocol.Cursor // acknowledged
	Access   Access          // stored by Claim and both resets, but not by Save
}

// Load returns the record, if there is one. It fails if the record has another name.
func (f *File) Load(name string) (r Record, found bool, err error) {
	err = f.transact(func() error {
		return f.query("SELECT name, device, key_entry, cursor, hash FROM stream LEFT JOIN access USING (id)", func(row *sqlite.Stmt) error {
			found = true
			r.Name = row.ColumnText(0)
			if r.Name != name {
				return fmt.Errorf("it belongs to the stream %q: use one file per stream", r.Name)
			}
			var keyErr, cursorErr error
			r.KeyEntry, keyErr = seal.ParseKeyEntry(blob(row, 2))
			r.Cursor, cursorErr = protocol.ParseCursor(row.ColumnText(3))
			copy(r.Access[:], blob(row, 4))
			n := row.ColumnBytes(1, r.Device[:])
			if n != len(r.Device) || keyErr != nil || cursorErr != nil {
				return errors.New("the stream record is corrupt")
			}
			return nil
		})
	})
	return r, found, err
}

// Save stores r and deletes the receipts up to its cursor.
func (f *File) Save(r Record) error {
	return f.transact(func() error { return f.save(r) })
}

// Reset stores r, deletes all receipts, and sets the queue aside until [File.Requeue]. convert adapts
// a batch to r. It must keep the number of entries, and must not use f.
func (f *File) Reset(r Record, convert func(protocol.Batch) (protocol.Batch, error)) error {
	return f.endSuspension(func() error {
		if err := f.release(f.suspendedBy); err != nil {
			return err
		}
		if err := f.convertAll(convert); err != nil {
			return err
		}
		if err := f.setAside(); err != nil {
			return err
		}
		return f.startOver(r)
	})
}

// ResetAndDiscard stores r, and deletes the queue and all receipts.
func (f *File) ResetAndDiscard(r Record) error {
	return f.endSuspension(func() error {
		if err := f.exec("DELETE FROM queue"); err != nil {
			return err
		}
		if err := f.deleteUnclaimed(f.suspendedBy); err != nil {
			return err
		}
		return f.startOver(r)
	})
}

func (f *File) startOver(r Record) error {
	if err := f.exec("DELETE FROM receipts"); err != nil {
		return err
	}
	if err := f.saveAccess(r.Access); err != nil {
		return err
	}
	return f.save(r)
}

func (f *File) save(r Record) error {
	if err := f.exec("REPLACE INTO stream VALUES (1, ?, ?, ?, ?)", r.Name, r.Device[:], r.KeyEntry[:], r.Cursor.String()); err != nil {
		return err
	}
	return f.exec("DELETE FROM receipts WHERE seq <= ?", r.Cursor.Seq)
}
