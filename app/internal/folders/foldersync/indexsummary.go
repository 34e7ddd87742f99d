package foldersync

import (
	"time"

	"zombiezen.com/go/sqlite"

	"hearth/relay/admin/computer"
)

// Summarize describes a folder as of the last sync. It reads the current versions only, needs no
// relay, and works during a sync.
func Summarize(data, dir string) (s computer.FolderSummary, err error) {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return s, err
	}
	defer x.Close()

	current := make(map[hash]bool)
	err = x.heads(func(head record) error {
		s.Size += head.size()
		for _, c := range head.Chunks {
			current[c.Hash] = true
		}
		return nil
	})
	if err != nil {
		return s, err
	}

	err = x.queryRecords("SELECT record FROM versions ORDER BY seq DESC, n DESC LIMIT 1", func(last record, _ *sqlite.Stmt) error {
		s.Changed = time.Unix(last.Synced, 0)
		s.Computer = last.Computer
		return nil
	})
	if err != nil || x.format() == format1 {
		s.Unlisted = true
		s.Current = s.Size // the index lacks the stored sizes
		return s, err
	}

	s.Former = x.start.From
	err = x.query("SELECT hash, length FROM pieces", func(row *sqlite.Stmt) error {
		if current[hash(columnBytes(row, 0))] {
			s.Current += row.ColumnInt64(1)
		} else {
			s.Earlier += row.ColumnInt64(1)
		}
		return nil
	})
	return s, err
}
