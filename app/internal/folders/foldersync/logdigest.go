package foldersync

import "slices"

// logDigest holds the bursts of a whole log, and enough of its recent changes to continue them.
// It holds no timeline, so its size depends on the recent changes and not on the log.
type logDigest struct {
	end     uint64 // the position of the last step
	grouper *grouper
	finder  *burstFinder
	changes map[*change]*changeDigest
	horizon map[author]int64 // the last sync time that can continue a forgotten change
}

// changeDigest stands for the steps of a change. It knows a content by its first chunk.
type changeDigest struct {
	arrivals, departures map[int64]bool
	isLarge              bool // it replaces at least minMassFiles files
}

// newLogDigest digests all steps of a log. They must have no changes yet, and are useless afterwards.
func newLogDigest(steps []*step, after uint64) *logDigest {
	d := &logDigest{
		grouper: newGrouper(), finder: newBurstFinder(after),
		changes: make(map[*change]*changeDigest), horizon: make(map[author]int64),
	}
	for _, c := range d.grouper.add(steps) {
		pairRenames(c.steps)
	}
	d.finder.add(steps)

	isRecent := func(c *change) bool { return c.steps[len(c.steps)-1].seq > after }
	for by, changes := range d.grouper.made {
		for len(changes) > 0 && !isRecent(changes[0]) {
			d.horizon[by] = max(d.horizon[by], changes[0].last+changePause)
			changes[0].steps = nil
			changes = changes[1:]
		}

		d.grouper.made[by] = slices.Clone(changes)
		for _, c := range changes {
			d.condense(c)
		}
	}

	d.release(steps)
	return d
}

// extend adds the steps of the next entries. It reports false if they may alter what earlier steps
// mean, as the second half of a rename does. d is then invalid.
func (d *logDigest) extend(steps []*step) bool {
	if len(steps) == 0 {
		return true
	}
	if !d.grouper.startsRound(steps[0]) || slices.ContainsFunc(steps, d.mayContinueForgotten) {
		return false
	}

	d.grouper.add(steps)
	changes := make(map[*change]bool)
	for _, s := range steps {
		changes[s.change] = true
	}

	for c := range changes {
		if earlier := d.changes[c]; earlier != nil && earlier.isAffectedBy(c) {
			return false
		}
		pairRenames(c.steps)
	}
	d.finder.add(steps)

	for c := range changes {
		d.condense(c)
	}
	d.release(steps)
	return true
}

func (d *logDigest) mayContinueForgotten(s *step) bool {
	horizon, ok := d.horizon[s.author()]
	return ok && s.Synced <= horizon
}

// condense moves the steps of c into its digest.
func (d *logDigest) condense(c *change) {
	digest := d.changes[c]
	if digest == nil {
		digest = &changeDigest{arrivals: make(map[int64]bool), departures: make(map[int64]bool)}
		d.changes[c] = digest
	}

	for _, s := range c.steps {
		if len(s.Chunks) > 0 {
			digest.arrivals[prefix(s.Chunks[0].Hash)] = true
		}
		if len(s.previous.Chunks) > 0 {
			digest.departures[prefix(s.previous.Chunks[0].Hash)] = true
		}
	}
	digest.isLarge = c.replaced >= minMassFiles
	c.steps = nil
}

// release unlinks digested steps, so that the few which d holds keep no others in memory.
func (d *logDigest) release(steps []*step) {
	for _, s := range steps {
		s.previous = noStep
		s.from = nil
		d.end = s.seq
	}
}

// isAffectedBy reports whether the new steps of c make it large, or may move content from or to the
// digested steps.
func (d *changeDigest) isAffectedBy(c *change) bool {
	if !d.isLarge && c.replaced >= minMassFiles {
		return true
	}

	return slices.ContainsFunc(c.steps, func(s *step) bool {
		takes := len(s.Chunks) > 0 && d.departures[prefix(s.Chunks[0].Hash)]
		gives := len(s.previous.Chunks) > 0 && d.arrivals[prefix(s.previous.Chunks[0].Hash)]
		return takes || gives
	})
}
