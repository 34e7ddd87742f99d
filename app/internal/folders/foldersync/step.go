package foldersync

import (
	"cmp"
	"time"

	"hearth/relay/admin/computer"
)

// step is a version in a timeline.
type step struct {
	record
	seq      uint64
	n        int   // its place in the entry
	index    int   // in timeline.steps, or -1 if it lost a race
	previous *step // the head that it replaced; never nil
	from     *step // the version that it continues under a new name
	renamed  bool  // it deletes the former name of another step
	change   *change
}

// noStep precedes the first version of each path.
var noStep = &step{index: -1}

// device returns the device that made s: the one whose counter it has raised, and of several the
// last. A counter follows the clock.
func (s *step) device() (device uint64) {
	var newest uint64
	for d, counter := range s.Vector {
		if counter > s.previous.Vector[d] && cmp.Or(cmp.Compare(counter, newest), cmp.Compare(d, device)) > 0 {
			device = d
			newest = counter
		}
	}
	return device
}

// precedes reports whether s comes before other in the log. They may be from different timelines.
func (s *step) precedes(other *step) bool {
	return s.seq < other.seq || s.seq == other.seq && s.n < other.n
}

func (s *step) editsFile() bool { return s.Kind == kindFile || s.previous.Kind == kindFile }

// addsContent reports whether s can be the second half of a rename.
func (s *step) addsContent() bool {
	return s.index >= 0 && len(s.Chunks) > 0 && s.previous.Kind != kindFile
}

// isApartFrom reports whether a pause or a new start of the sync lies between an earlier step and s.
func (s *step) isApartFrom(earlier *step) bool {
	return max(s.Synced-earlier.Synced, earlier.Synced-s.Synced) > changePause || s.Run != earlier.Run
}

// last returns the newest of s and its ancestors that is earlier. A wrong clock can date a
// version before its ancestors, so these must be earlier too.
func (s *step) last(earlier func(*step) bool, followRenames bool) *step {
	found := noStep
	for s != noStep {
		if !earlier(s) {
			found = noStep
		} else if found == noStep {
			found = s
		}

		if followRenames && s.from != nil {
			s = s.from
		} else {
			s = s.previous
		}
	}
	return found
}

func (s *step) version(number int, current bool) computer.FileVersion {
	return computer.FileVersion{
		Path: s.Path, Number: number, Time: time.Unix(s.Synced, 0), Computer: s.Computer,
		Size: s.size(), Deleted: s.Kind != kindFile, Current: current,
	}
}
