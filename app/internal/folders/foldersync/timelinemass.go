package foldersync

import (
	"cmp"
	"maps"
	"slices"

	"hearth/relay/admin/computer"
)

// bursts returns the bursts after a position.
func (t *timeline) bursts(after uint64) []*burst {
	f := newBurstFinder(after)
	f.add(t.steps)
	return f.bursts
}

// burstFinder forms the bursts after a position.
type burstFinder struct {
	after  uint64
	bursts []*burst
	open   map[uint64]*burst   // by device, because computers can share a name
	begun  map[*change]*burst  // on a slow connection, a change goes on after later ones
	losers map[string][]*burst // by path
}

func newBurstFinder(after uint64) *burstFinder {
	return &burstFinder{after: after, open: make(map[uint64]*burst), begun: make(map[*change]*burst), losers: make(map[string][]*burst)}
}

// add takes the next steps of the log.
func (f *burstFinder) add(steps []*step) {
	moved := make(map[*change]map[*step]bool)
	for _, s := range steps {
		returns := false
		for _, b := range f.losers[s.Path] {
			if l := b.lost[s.Path]; l != nil && (s.Restored || s.sameContent(l.content)) {
				delete(b.lost, s.Path)
				b.end = s.seq
				returns = true
			}
		}

		restores := s.Restored || returns
		replacesContent := len(s.previous.Chunks) > 0 && !s.sameContent(s.previous.record)
		if s.seq <= f.after || restores || !replacesContent {
			continue
		}

		b := cmp.Or(f.begun[s.change], f.open[s.device()])
		if b == nil || f.begun[s.change] == nil && b.endsBefore(s) {
			b = &burst{first: s, oldest: s.Synced, newest: s.Synced, lost: make(map[string]*loss)}
			f.open[s.device()] = b
			f.bursts = append(f.bursts, b)
		}

		if moved[s.change] == nil {
			moved[s.change] = movedContent(s.change)
		}

		f.begun[s.change] = b
		b.last = s
		b.end = s.seq
		b.oldest = min(b.oldest, s.Synced)
		b.newest = max(b.newest, s.Synced)
		if b.lost[s.Path] == nil && !s.renamed && !moved[s.change][s] {
			b.lost[s.Path] = &loss{content: s.previous.record}
			f.losers[s.Path] = append(f.losers[s.Path], b)
		}
		if l := b.lost[s.Path]; l != nil {
			l.deleted = s.Kind != kindFile
		}
	}
}

// advance forgets the bursts up to a position. It reports false if that leaves other bursts than a
// new finder would form.
func (f *burstFinder) advance(after uint64) bool {
	if after <= f.after {
		return after == f.after
	}

	isOver := func(b *burst) bool { return b.first.seq <= after }
	if slices.ContainsFunc(f.bursts, func(b *burst) bool { return isOver(b) && b.end > after }) {
		return false
	}

	for _, b := range f.bursts {
		if isOver(b) {
			clear(b.lost) // so that no content returns to it
		}
	}

	f.after = after
	f.bursts = slices.DeleteFunc(f.bursts, isOver)
	maps.DeleteFunc(f.open, func(_ uint64, b *burst) bool { return isOver(b) })
	maps.DeleteFunc(f.begun, func(_ *change, b *burst) bool { return isOver(b) })
	return true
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

// massChanges returns the mass changes among bursts.
func massChanges(x *index, bursts []*burst) (found []computer.MassChange, err error) {
	for _, b := range bursts {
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
