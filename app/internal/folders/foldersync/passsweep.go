package foldersync

import (
	"errors"
	"slices"
	"time"
)

// sweepInterval is the least time between two sweeps of a running sync that displaces nothing. It is
// below retryInterval, so that an idle folder sweeps at each retry.
const sweepInterval = retryInterval / 2

// sweep calls [tree.sweep] if that is due. It gives up the displaced files on a full disk, and those with
// purged content. It reports whether that may have made room for a download.
func (p *pass) sweep(t *tree) (madeRoom bool) {
	f := p.folder
	if t.isAbsent(displacedDir) {
		return false
	}

	isFull := roomAt(f.options.Dir) < 0 || p.needsDisplacedRoom(t)
	isRecent := f.queue.running && time.Since(f.temps.swept) < sweepInterval
	if isRecent && !isFull && t.displacedRoom == maxDisplaced {
		return false
	}
	f.temps.swept = time.Now()

	isUnwanted := func(d displacedFile) bool {
		purges, _ := f.db.purges("size = ?", d.size) // the next sweep asks again
		return isFull || slices.ContainsFunc(purges, func(p purge) bool { return p.Content == d.content })
	}
	freed := t.sweep(p.computerName, isUnwanted, func(name string, err error) {
		f.queue.report(name, err)
		f.temps.swept = time.Time{} // a scan clears the problem
	})

	for _, name := range t.kept {
		f.queue.rescan(name)
	}
	return freed && isFull
}

// needsDisplacedRoom reports whether a download that lacks room would fit without the displaced files.
func (p *pass) needsDisplacedRoom(t *tree) bool {
	var needs []int64
	for _, waiting := range p.folder.queue.waiting {
		if errors.Is(waiting.blocked, errNoSpace) {
			needs = append(needs, waiting.need)
		}
	}
	if len(needs) == 0 {
		return false
	}

	room := roomAt(p.folder.options.Dir)
	files, _ := t.listDisplaced()
	for _, d := range files {
		room += d.size
	}
	return slices.Min(needs) <= room
}
