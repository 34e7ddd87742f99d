package foldersync

import (
	"path"
	"strings"
)

// parkedDeletions describes the deletions that wait in [removals]. There can be very many, so a round
// examines them again only if their wait can end, or if its work is related to them.
type parkedDeletions struct {
	missing map[string]missingPath // of the files, as a round has found them
	names   map[string]bool        // in lowercase
	parents map[string]bool        // of the names, at any depth
	keys    map[fileKey]bool       // of the files
}

func newParkedDeletions() parkedDeletions {
	return parkedDeletions{
		missing: make(map[string]missingPath), names: make(map[string]bool), parents: make(map[string]bool), keys: make(map[fileKey]bool),
	}
}

// add parks the deletion of a missing path.
func (p *parkedDeletions) add(missing missingPath) {
	name := strings.ToLower(missing.name)
	p.names[name] = true
	for dir := path.Dir(name); !p.parents[dir]; dir = path.Dir(dir) {
		p.parents[dir] = true
	}

	if missing.base.Kind == kindFile {
		p.keys[missing.key] = true
		p.missing[missing.name] = missing
	}
}

// isBelow reports whether a parked path lies below dir.
func (p *parkedDeletions) isBelow(dir string) bool { return p.parents[strings.ToLower(dir)] }

// isRelated reports whether a task needs the name of a parked path, or may be the new name of a parked file.
func (p *parkedDeletions) isRelated(name string, work task, t *tree) bool {
	if covers(p.names, strings.ToLower(name)) {
		return true
	}
	if work.deletion {
		return false
	}

	at, _ := t.lookup(name) // its merge reports a failure
	return p.isBelow(name) || at.isFile() && p.keys[keyOf(at.info)]
}
