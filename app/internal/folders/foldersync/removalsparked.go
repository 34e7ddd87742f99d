package foldersync

import "strings"

// parkedDeletions are the deletions that wait in [removals]. There can be very many, so a round
// examines them again only if their wait can end, or if its work is related to them.
type parkedDeletions struct {
	names map[string]bool  // in lowercase
	keys  map[fileKey]bool // of the files
	files int
}

// parkDeletions describes the missing paths whose deletions wait.
func parkDeletions(missing []missingPath, waiting map[string]bool) parkedDeletions {
	parked := parkedDeletions{names: make(map[string]bool), keys: make(map[fileKey]bool)}
	for _, p := range missing {
		if !waiting[p.name] {
			continue
		}

		parked.names[strings.ToLower(p.name)] = true
		if p.base.Kind == kindFile {
			parked.keys[p.key] = true
			parked.files++
		}
	}
	return parked
}

// isRelated reports whether the work has another deletion, needs the name of a parked path, or
// may have the new name of a parked file.
func (p parkedDeletions) isRelated(work map[string]task, t *tree) bool {
	for name, task := range work {
		if task.deletion || covers(p.names, strings.ToLower(name)) {
			return true
		}

		at, _ := t.lookup(name) // its merge reports a failure
		if at.isFile() && p.keys[keyOf(at.info)] {
			return true
		}
	}
	return false
}
