package foldersync

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"hearth/relay/admin/computer"
)

// changePause is the time in seconds between two rounds of a sync that ends a change.
const changePause = 10

// maxOverlap is the number of later changes after which an import no longer counts as one change.
const maxOverlap = 1000

// timeline is the log in memory, with its versions grouped into changes.
type timeline struct {
	steps   []*step            // the versions that became heads, in log order
	paths   map[string][]*step // all versions, in log order
	heads   map[string]*step
	changes []*change // those that edit files
}

// change is a series of steps by one author, with at most one for each file.
type change struct {
	number   int
	start    *step // its first step
	steps    []*step
	replaced int // the steps that replace or delete a file's content

	first, last int64 // the range of its sync times
}

// author identifies one start of a sync, or one restore.
type author struct {
	computer string
	run      uint16
}

// grouper forms the changes. Those of different authors can overlap, and so can those of one author
// on a slow connection, where later edits pass an import.
type grouper struct {
	made     map[author][]*change
	numbered int   // the changes that edit files
	round    *step // the first step of the last round
}

func newGrouper() *grouper { return &grouper{made: make(map[author][]*change)} }

// add groups the next steps of the log, and returns the changes that get a number.
func (g *grouper) add(steps []*step) (numbered []*change) {
	for rest := steps; len(rest) > 0; {
		round := rest[:roundLength(rest)]
		rest = rest[len(round):]
		g.round = round[0]

		author, synced := round[0].author(), round[0].Synced
		c := findChange(g.made[author], synced)
		if c == nil || c.repeats(round) {
			c = &change{start: round[0], first: synced, last: synced}
			g.made[author] = append(g.made[author], c)
		}
		c.first = min(c.first, synced)
		c.last = max(c.last, synced)

		for _, s := range round {
			s.change = c
			c.steps = append(c.steps, s)
			if s.previous.Kind == kindFile && !s.sameContent(s.previous.record) {
				c.replaced++
			}
			if c.number == 0 && s.editsFile() {
				g.numbered++
				c.number = g.numbered
				numbered = append(numbered, c)
			}
		}
	}
	return numbered
}

// startsRound reports whether the next step of the log surely starts a round. s must start an entry.
func (g *grouper) startsRound(s *step) bool {
	if g.round == nil || s.author() != g.round.author() || s.Synced != g.round.Synced {
		return true
	}
	return s.editsFile() && !s.previous.precedes(g.round)
}

// roundLength returns the number of leading steps that one round of a sync has sent. Two
// rounds within a second are told apart by a file that both have changed.
func roundLength(steps []*step) int {
	first := steps[0]
	entry := 0 // the first step of the current entry
	for i, s := range steps {
		if s.author() != first.author() || s.Synced != first.Synced {
			return i
		}
		if s.seq != steps[entry].seq {
			entry = i
		}
		if s.editsFile() && s.previous.index >= first.index {
			return cmp.Or(entry, i)
		}
	}
	return len(steps)
}

// findChange returns the change of an author that a round with a sync time continues, or nil. That
// is the last one, unless the round has waited and belongs to an earlier one.
func findChange(changes []*change, synced int64) *change {
	var near *change
	for _, c := range slices.Backward(changes[max(len(changes)-maxOverlap, 0):]) {
		if c.first <= synced && synced <= c.last {
			return c
		}
		if near == nil && c.first-changePause <= synced && synced <= c.last+changePause {
			near = c
		}
		if c.last < synced && near != nil {
			break
		}
	}
	return near
}

// repeats reports whether round edits a file that its author has edited since c began.
func (c *change) repeats(round []*step) bool {
	return slices.ContainsFunc(round, func(s *step) bool {
		return s.editsFile() && !s.previous.precedes(c.start) && s.previous.author() == s.author()
	})
}

// pairRenames links each new file to a deleted one with the same content. Among equal files, it
// prefers one with the same base name.
func pairRenames(steps []*step) {
	type key struct {
		content hash
		name    string
	}

	for _, name := range []func(string) string{path.Base, func(string) string { return "" }} {
		deleted := make(map[key][]*step)
		for _, s := range steps {
			if s.Kind != kindFile && len(s.previous.Chunks) > 0 && !s.renamed {
				k := key{s.previous.contentID(), name(s.Path)}
				deleted[k] = append(deleted[k], s)
			}
		}

		for _, s := range steps {
			createsFile := s.Kind == kindFile && s.previous.Kind != kindFile
			if len(deleted) == 0 || !createsFile || s.from != nil {
				continue
			}
			if k := (key{s.contentID(), name(s.Path)}); len(deleted[k]) > 0 {
				s.from = deleted[k][0].previous
				deleted[k][0].renamed = true
				deleted[k] = deleted[k][1:]
			}
		}
	}
}

// entryRange is a range of entries, with both ends.
type entryRange struct{ first, last uint64 }

// rounds returns the entries of each step's round.
func (t *timeline) rounds() map[*step]entryRange {
	rounds := make(map[*step]entryRange, len(t.steps))
	for rest := t.steps; len(rest) > 0; {
		round := rest[:roundLength(rest)]
		rest = rest[len(round):]
		for _, s := range round {
			rounds[s] = entryRange{first: round[0].seq, last: round[len(round)-1].seq}
		}
	}
	return rounds
}

// decidesRename reports whether the paths that t lacks cannot change added.from. t must hold all
// paths with that content. The result is valid if no change ends within a range that it adds to assumed.
func (t *timeline) decidesRename(added *step, rounds map[*step]entryRange, assumed map[entryRange]bool) bool {
	var rivals, repeats []*step
	for _, s := range t.steps {
		if s.author() != added.author() {
			continue
		}

		deletes := s.Kind != kindFile && s.previous.sameContent(added.record)
		if deletes || s.addsContent() && s.sameContent(added.record) {
			rivals = append(rivals, s)
		}
		if s.editsFile() && s.previous != noStep && s.previous.author() == s.author() {
			repeats = append(repeats, s)
		}
	}
	if !slices.ContainsFunc(rivals, func(s *step) bool { return s.Kind != kindFile }) {
		return true
	}

	// A change edits a file once, so the change of a repeat begins after its predecessor.
	mayPair, mayVary := false, false
	for _, s := range rivals {
		assumed[rounds[s]] = true
		first := min(rounds[s].first, rounds[added].first)
		last := max(rounds[s].first, rounds[added].first)
		separates := func(r *step) bool { return r.previous.seq >= first && rounds[r].first == last }
		if !slices.ContainsFunc(repeats, separates) {
			mayPair = mayPair || s.Kind != kindFile
			mayVary = mayVary || first != last
		}
	}
	return !mayPair || !mayVary
}

// history returns the versions of a path. Those under a former name precede the rename.
func (t *timeline) history(name string) (versions []*step) {
	if !slices.ContainsFunc(t.paths[name], func(s *step) bool { return s.from != nil }) {
		return t.paths[name]
	}

	listed := make(map[string]int) // how many versions of each path
	var add func(last *step)
	add = func(last *step) {
		all := t.paths[last.Path]
		for end := slices.Index(all, last); listed[last.Path] <= end; {
			s := all[listed[last.Path]]
			listed[last.Path]++
			if s.from != nil {
				add(s.from)
			}
			versions = append(versions, s)
		}
	}

	add(t.paths[name][len(t.paths[name])-1])
	return versions
}

// Changes returns the changes of a folder as of the last sync, oldest first. It needs no relay,
// and works during a sync.
func Changes(data, dir string) ([]computer.FolderChange, error) {
	return withTimeline(data, dir, func(t *timeline) ([]computer.FolderChange, error) {
		numbers := make(map[*step]int, len(t.steps))
		for name := range t.paths {
			for i, s := range t.history(name) {
				if s.Path == name {
					numbers[s] = i + 1
				}
			}
		}

		changes := make([]computer.FolderChange, len(t.changes))
		for i, c := range t.changes {
			first := c.steps[0]
			changes[i] = computer.FolderChange{
				Number: c.number, Time: time.Unix(first.Synced, 0), Computer: first.Computer, Restore: first.Restored,
				Edits: summarize(c.steps, numbers),
			}
		}
		return changes, nil
	})
}

// summarize describes what steps do to files. numbers has the version numbers, or is nil.
func summarize(steps []*step, numbers map[*step]int) computer.Edits {
	e := computer.Edits{Dir: ".", Files: []computer.Edit{}}
	for _, s := range steps {
		edit := computer.Edit{Path: s.Path, Size: s.size(), Version: numbers[s]}
		switch {
		case !s.editsFile() || s.renamed:
			continue
		case s.from != nil:
			edit.Action = computer.Renamed
			edit.From = s.from.Path
			e.Renamed++
		case s.previous.Kind != kindFile:
			edit.Action = computer.Added
			e.Added++
		case s.Kind == kindFile:
			edit.Action = computer.Changed
			edit.Version = numbers[s.previous]
			e.Changed++
		default:
			edit.Action = computer.Deleted
			edit.Size = s.previous.size()
			edit.Version = numbers[s.previous]
			e.Deleted++
		}

		if len(e.Files) == 0 {
			e.Dir = path.Dir(s.Path)
		}
		for !within(s.Path, e.Dir) {
			e.Dir = path.Dir(e.Dir)
		}
		e.Bytes += edit.Size
		e.Files = append(e.Files, edit)
	}

	slices.SortFunc(e.Files, func(a, b computer.Edit) int { return strings.Compare(a.Path, b.Path) })
	return e
}

// fileHistory returns the history of a path, or nil if it has never been a file.
func (t *timeline) fileHistory(name string) []*step {
	if !slices.ContainsFunc(t.paths[name], func(s *step) bool { return s.Kind == kindFile }) {
		return nil
	}
	return t.history(name)
}

// findVersion returns a version from the history of a file, with the file's path.
func (t *timeline) findVersion(name string, number int) (record, error) {
	history := t.fileHistory(name)
	switch {
	case history == nil && (name == "." || t.heads[name] != nil):
		return record{}, fmt.Errorf("%s is a directory, which has no version numbers; use --as-of or --before", describePath(name))
	case number < 1 || number > len(history):
		return record{}, fmt.Errorf("%s has no version %d", name, number)
	case history[number-1].Kind != kindFile:
		return record{}, fmt.Errorf("version %d of %s is a deletion; choose another one", number, name)
	}

	version := history[number-1].record
	version.Path = name
	return version, nil
}
