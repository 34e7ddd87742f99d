package foldersync

import "time"

// isApartFrom reports whether a pause or a new start of the sync lies between an earlier step and s.
func (s *step) isApartFrom(earlier *step) bool {
	return s.Synced-earlier.Synced > changePause || s.Run != earlier.Run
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

func (s *step) version(number int, current bool) Version {
	return Version{
		Path: s.Path, Number: number, Time: time.Unix(s.Synced, 0), Computer: s.Computer,
		Size: s.size(), Deleted: s.Kind != kindFile, Current: current,
	}
}
