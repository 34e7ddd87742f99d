package foldersync

import (
	"errors"
	"io/fs"
	"time"

	"hearth/relay/admin/computer"
)

const (
	// A burst is a mass change if it replaces massFiles files, or half of the folder and at
	// least minMassFiles.
	massFiles    = 50
	minMassFiles = 5

	// burstPause is the time in seconds that ends a burst.
	burstPause = 120

	// burstPatience is how long a burst is expected to continue. It allows for a wrong clock.
	burstPatience = time.Hour
)

// burst is a series of deletions and overwrites by one computer. It can span changes, because a
// running sync can see a file twice while a program overwrites it.
type burst struct {
	first, last    *step
	oldest, newest int64            // sync times
	lost           map[string]*loss // by path, while the content has not returned
	end            uint64           // the position of its last step, or of the last return of its content
}

// loss is what a burst has done to a file.
type loss struct {
	content record
	deleted bool
}

// endsBefore reports whether s starts another burst. A few edits shortly before a large change
// are ordinary work, which its undo must keep.
func (b *burst) endsBefore(s *step) bool {
	startsLarge := len(b.lost) < minMassFiles && s.change.replaced >= minMassFiles
	isNear := b.oldest-burstPause <= s.Synced && s.Synced <= b.newest+burstPause
	return !isNear || startsLarge && s.isApartFrom(b.last)
}

// massChange describes b, and reports whether it is a mass change of the folder that x indexes.
func (b *burst) massChange(x *index) (m computer.MassChange, mass bool, err error) {
	m = computer.MassChange{Number: b.first.change.number, Time: time.Unix(b.first.Synced, 0), Computer: b.first.Computer}
	for _, l := range b.lost {
		if l.deleted {
			m.Deleted++
		} else {
			m.Changed++
		}
	}
	if len(b.lost) < minMassFiles || len(b.lost) >= massFiles {
		return m, len(b.lost) >= massFiles, nil
	}

	spared := 0 // of the files from before the burst
	err = x.heads(func(head record) error {
		if head.Kind != kindFile || b.lost[head.Path] != nil {
			return nil
		}

		older := false
		err := x.versions(head.Path, func(_ record, seq uint64) error {
			older = older || seq < b.first.change.start.seq
			return nil
		})
		if err != nil {
			return err
		}

		if older {
			spared++
		}
		if spared > len(b.lost) {
			return fs.SkipAll
		}
		return nil
	})
	if errors.Is(err, fs.SkipAll) {
		return m, false, nil
	}
	return m, err == nil, err
}
