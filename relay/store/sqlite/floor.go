package sqlite

import (
	"errors"
	"fmt"
	"slices"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/data/diskspace"
	"hearth/relay/store"
)

var errFloor = &store.FullError{Err: errors.New("the relay needs the rest of its disk to keep running")}

// diskRoom is a transaction's view of the disk, in bytes.
type diskRoom struct {
	measured    bool
	free, total uint64 // zeros if unknown
	claimed     uint64 // by admitted writes, and by the next checkpoint
}

// claim counts a write twice, because it is stored in the WAL and then in the database file.
func (r diskRoom) claim(size int) diskRoom {
	r.claimed += 2 * uint64(size)
	return r
}

// reserveDisk reserves space for size bytes of entries, or returns errFloor.
func (t *transaction) reserveDisk(ref store.Ref, size int, f diskspace.Floor) error {
	if t.w.diskSpace == nil {
		return nil
	}
	if err := t.measureDisk(); err != nil {
		return err
	}

	if ref.Name == systemStream {
		f = min(f, diskspace.SystemFloor)
	}
	room := t.room.claim(size)
	if room.total > 0 && room.claimed+f.Bytes(room.total) > room.free {
		return errFloor
	}
	t.room = room
	return nil
}

// measureDisk reads the free space once per transaction.
func (t *transaction) measureDisk() error {
	if t.room.measured {
		return nil
	}
	t.room.measured = true
	t.room.free, t.room.total = t.w.diskSpace()
	if t.room.free > diskspace.Reserve+t.w.walLimit {
		return nil
	}

	pages, err := sqlitex.ResultInt64(t.prep("PRAGMA page_count"))
	size := uint64(pages) * pageSize
	t.room.claimed += size - min(size, fileSize(t.w.path))
	return err
}

// claimStarted counts the large operations that an earlier transaction has admitted.
func (t *transaction) claimStarted(group []*request) {
	for _, r := range group {
		if op, ok := r.op.(meteredOp); ok && r.started {
			t.room = t.room.claim(op.wireBytes())
		}
	}
}

// floor returns the floor for the events of r. An attempt that cannot record its end would be
// repeated after a restart.
func (r *automationOp) floor() diskspace.Floor {
	starts := slices.ContainsFunc(r.Runs, func(c store.RunChange) bool { return c.Status == store.Running })
	if r.Rule != nil || len(r.Runs) > 0 && !starts {
		return diskspace.UpkeepFloor
	}
	return diskspace.EntryFloor
}

// scaleWAL makes checkpoints more frequent on a small disk, where the WAL could outgrow the floor.
func scaleWAL(conn *sqlite.Conn, diskSpace func() (free, total uint64)) error {
	if diskSpace == nil {
		return nil
	}
	_, total := diskSpace()
	if total == 0 {
		return nil
	}

	pages := min(diskspace.UpkeepFloor.Bytes(total)/pageSize+1, autoCheckpointPages)
	return sqlitex.ExecuteTransient(conn, fmt.Sprintf("PRAGMA wal_autocheckpoint = %d", pages), nil)
}
