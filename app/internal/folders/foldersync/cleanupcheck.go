package foldersync

import "context"

// checkPlan replaces the copy of the index with a new one from the log, and keeps all content that
// the policy keeps by that index. The folder's index has no checksums, so one flipped bit can make
// needed content look unused. The entries of the log are authenticated.
func (c *Cleanup) checkPlan(ctx context.Context, d *decision) error {
	// The log lacks these facts. Damage cannot make a purge name another version.
	purges, err := c.log.index.purges("confirmed OR NOT logged")
	if err != nil {
		return err
	}

	x, err := openIndex("") // a temporary database
	if err != nil {
		return err
	}

	copied := c.log.index
	c.log.index = x
	if err := copied.Close(); err != nil {
		return err
	}

	if err := c.log.readUpTo(ctx, d.cursor); err != nil {
		return err
	}
	if err := x.confirmPurges(purges); err != nil {
		return err
	}

	checked := &decision{policy: d.policy, chunks: make(map[int64]chunkState)}
	if _, err := c.chooseVersions(ctx, checked); err != nil {
		return err
	}
	for id, state := range checked.chunks {
		d.chunks[id] |= state & chunkKept
	}

	_, err = c.refresh(ctx)
	return err
}
