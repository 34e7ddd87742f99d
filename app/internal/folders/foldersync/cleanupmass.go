package foldersync

import "hearth/relay/admin/computer"

// findMassChanges notes the mass changes that are still announced, and what the plan takes from
// their undo.
func (c *Cleanup) findMassChanges(d *decision) error {
	x := c.log.index
	announced, _, err := x.announced()
	if err != nil {
		return err
	}

	recent, err := x.readTimeline(recentlyReplaced, announced)
	if err != nil {
		return err
	}

	suspects, err := massChanges(x, recent.bursts(announced))
	if err != nil || len(suspects) == 0 {
		return err
	}

	t, err := x.timeline()
	if err != nil {
		return err
	}

	ends := true // a change that the plan does not touch may be restorable from before a move
	for _, b := range t.bursts(announced) {
		m, mass, err := b.massChange(x)
		if err != nil {
			return err
		}
		if !mass {
			continue
		}

		loss := computer.MassChangeLoss{MassChange: m}
		left := 0
		for _, l := range b.lost {
			if d.removes(l.content) {
				loss.Removed++
			} else if d.all(l.content, chunkStored) {
				left++
			}
		}

		d.MassChanges = append(d.MassChanges, loss)
		ends = ends && loss.Removed > 0 && left < minMassFiles
	}

	d.EndsMassChanges = ends && len(d.MassChanges) > 0
	return nil
}

// endMassChanges ends the notices that the plan has shown, if it has left nothing to undo. A mass
// change that has arrived since is still announced.
func (c *Cleanup) endMassChanges(d *decision) error {
	if !d.EndsMassChanges {
		return nil
	}
	return withIndex(c.options, func(x *index) error { return x.setAnnounced(d.cursor.Seq) })
}
