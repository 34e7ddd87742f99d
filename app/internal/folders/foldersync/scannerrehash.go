package foldersync

import (
	"maps"
	"slices"
	"time"

	"hearth/internal/data/appstate"
)

const (
	rehashFile = "rehash.json"

	// Rehashing reads rehashBytes per rehashInterval on average. A file counts as at least
	// minRehash bytes.
	rehashInterval = time.Hour
	rehashBytes    = 1 << 30
	minRehash      = 128 << 10
)

// rehashState is where rehashing continues.
type rehashState struct {
	After string    `json:"after"` // the last path
	Paid  time.Time `json:"paid"`  // the time up to which the budget is spent
}

// rehash adds the next files in turn to the work of a full scan, on a disk where an edit can
// keep the stamp. It does so in a folder's first pass, and then once per rehashInterval.
func (s *scanner) rehash(state string) error {
	now := time.Now()
	if s.disk.changeTimes || !s.queue.dirty["."] || now.Sub(s.disk.rehashed) < rehashInterval {
		return nil
	}
	s.disk.rehashed = now

	r := appstate.ReadOptional[rehashState](state, rehashFile, nil) // without it, rehashing starts over
	const longest = MaxFileSizeLimit / rehashBytes * rehashInterval
	if debt := r.Paid.Sub(now); debt < -rehashInterval || debt > longest { // the latter after a clock change
		r.Paid = now.Add(-rehashInterval)
	}

	stamps, err := s.log.index.stamps(".")
	if err != nil {
		return err
	}

	names := slices.Sorted(maps.Keys(stamps))
	next, _ := slices.BinarySearch(names, r.After+"\x00")
	for _, name := range slices.Concat(names[next:], names[:next]) {
		if !r.Paid.Before(now) {
			break
		}
		if stamps[name].isDir() || stamps[name] == stampHidden {
			continue
		}

		f, err := s.log.index.file(name)
		if err != nil {
			return err
		}
		s.queue.addWork(name, task{})
		r.After = name
		r.Paid = r.Paid.Add(time.Duration(max(f.base.size(), minRehash)) * (rehashInterval / rehashBytes))
	}

	_ = appstate.WriteJSON(state, rehashFile, r) // a full disk must not stop the sync
	return nil
}
