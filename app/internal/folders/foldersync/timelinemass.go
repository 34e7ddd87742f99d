package foldersync

import (
	"cmp"
	"slices"

	"hearth/relay/admin"
)

// bursts returns the bursts after a position.
func (t *timeline) bursts(after uint64) (bursts []*burst) {
	open := make(map[uint64]*burst)     // by device, because computers can share a name
	begun := make(map[*change]*burst)   // on a slow connection, a change goes on after later ones
	losers := make(map[string][]*burst) // by path
	moved := make(map[*change]map[*step]bool)
	for _, s := range t.steps {
		returns := false
		for _, b := range losers[s.Path] {
			if l := b.lost[s.Path]; l != nil && (s.Restored || s.sameContent(l.content)) {
				delete(b.lost, s.Path)
				returns = true
			}
		}

		restores := s.Restored || returns
		replacesContent := len(s.previous.Chunks) > 0 && !s.sameContent(s.previous.record)
		if s.seq <= after || restores || !replacesContent {
			continue
		}

		b := cmp.Or(begun[s.change], open[s.device()])
		if b == nil || begun[s.change] == nil && b.endsBefore(s) {
			b = &burst{first: s, oldest: s.Synced, newest: s.Synced, lost: make(map[string]*loss)}
			open[s.device()] = b
			bursts = append(bursts, b)
		}

		if begun[s.change] == nil {
			moved[s.change] = movedContent(s.change)
		}

		begun[s.change] = b
		b.last = s
		b.oldest = min(b.oldest, s.Synced)
		b.newest = max(b.newest, s.Synced)
		if b.lost[s.Path] == nil && !s.renamed && !moved[s.change][s] {
			b.lost[s.Path] = &loss{content: s.previous.record}
			losers[s.Path] = append(losers[s.Path], b)
		}
		if l := b.lost[s.Path]; l != nil {
			l.deleted = s.Kind != kindFile
		}
	}
	return bursts
}

// movedContent returns the steps whose former content c puts at another path, although they are no
// renames. That happens if files take each other's names. Each new file accounts for one step.
func movedContent(c *change) map[*step]bool {
	arrivals := make(map[hash]int)
	for _, s := range c.steps {
		if len(s.Chunks) > 0 && s.from == nil && !s.sameContent(s.previous.record) {
			arrivals[s.contentID()]++
		}
	}

	moved := make(map[*step]bool)
	for _, s := range c.steps {
		if s.renamed || len(s.previous.Chunks) == 0 || s.sameContent(s.previous.record) {
			continue
		}
		if content := s.previous.contentID(); arrivals[content] > 0 {
			arrivals[content]--
			moved[s] = true
		}
	}
	return moved
}

// series returns the changes that an undo of first covers: all of the mass change that it starts,
// or else only itself.
func (t *timeline) series(x *index, first *change) (map[*change]bool, error) {
	series := map[*change]bool{first: true}
	rest := &timeline{steps: t.steps[first.steps[0].index:]}
	bursts := rest.bursts(0)
	i := slices.IndexFunc(bursts, func(b *burst) bool { return b.first.change == first })
	if i < 0 {
		return series, nil
	}

	b := bursts[i]
	_, mass, err := b.massChange(x)
	if !mass {
		return series, err
	}

	changes := []*change{first}
	for _, s := range t.steps[b.first.index : b.last.index+1] {
		isDuring := b.oldest <= s.Synced && s.Synced <= b.newest
		if isDuring && !series[s.change] && s.device() == b.first.device() {
			series[s.change] = true
			changes = append(changes, s.change)
		}
	}

	for _, c := range laterWork(changes) {
		delete(series, c)
	}
	return series, nil
}

// laterWork returns the last changes of a burst if they are a few edits that follow a large change
// after a pause. They are ordinary work, like those before one.
func laterWork(changes []*change) (work []*change) {
	if !slices.ContainsFunc(changes, func(c *change) bool { return c.replaced >= minMassFiles }) {
		return nil
	}

	replaced := 0
	for i := len(changes) - 1; i > 0; i-- {
		replaced += changes[i].replaced
		if replaced >= minMassFiles {
			break
		}

		previous := changes[i-1].steps
		if changes[i].steps[0].isApartFrom(previous[len(previous)-1]) {
			work = changes[i:]
		}
	}
	return work
}

// massChanges returns the mass changes after a position.
func (t *timeline) massChanges(x *index, after uint64) (found []admin.MassChange, err error) {
	for _, b := range t.bursts(after) {
		m, mass, err := b.massChange(x)
		if err != nil {
			return nil, err
		}
		if mass {
			found = append(found, m)
		}
	}
	return found, nil
}
