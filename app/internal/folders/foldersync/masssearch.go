package foldersync

import (
	"slices"

	"hearth/relay/admin/computer"
)

// massSearch finds the mass changes of a growing log.
//
// It looks at the files with recent versions first. Only the whole log tells renames and the numbers
// of changes, so a suspect makes it read that. It then keeps a digest, with which the next searches
// read only the files that have changed since.
type massSearch struct {
	digest *logDigest // or nil
	read   uint64     // the position up to which the whole log was read
}

// run returns the bursts and the mass changes after a position.
func (m *massSearch) run(x *index, after uint64) ([]*burst, []computer.MassChange, error) {
	if err := m.update(x, after); err != nil {
		return nil, nil, err
	}

	if m.digest == nil {
		recent, err := x.readTimeline(recentlyReplaced, after)
		if err != nil {
			return nil, nil, err
		}

		bursts := recent.bursts(after)
		suspects, err := massChanges(x, bursts)
		if err != nil || len(suspects) == 0 {
			return bursts, nil, err
		}

		all, err := x.readSteps("seq > ?", 0)
		if err != nil {
			return nil, nil, err
		}
		m.digest = newLogDigest(all.steps, after)
		m.read = m.digest.end
	}

	bursts := m.digest.finder.bursts
	found, err := massChanges(x, bursts)
	return bursts, found, err
}

// advance forgets the bursts up to a position, and drops a digest that is no longer of use.
func (m *massSearch) advance(after uint64) {
	if m.digest == nil {
		return
	}

	advanced := m.digest.finder.advance(after)
	if !advanced || after >= m.read {
		m.digest = nil
	}
}

// update adds the new versions to the digest, or else drops the digest.
func (m *massSearch) update(x *index, after uint64) error {
	m.advance(after)
	if m.digest == nil {
		return nil
	}

	end := m.digest.end
	t, err := x.readSteps("path IN (SELECT path FROM versions INDEXED BY log WHERE seq > ?)", end)
	if err != nil {
		return err
	}

	steps := slices.DeleteFunc(t.steps, func(s *step) bool { return s.seq <= end })
	extended := m.digest.extend(steps)
	if !extended {
		m.digest = nil
	}
	return nil
}
