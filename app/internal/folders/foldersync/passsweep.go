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

	var waitsForRoom bool
	for _, waiting := range f.queue.waiting {
		waitsForRoom = waitsForRoom || errors.Is(waiting.blocked, errNoSpace)
	}
	isFull := waitsForRoom || roomAt(f.options.Dir) < 0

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
	return freed && waitsForRoom
}
