package foldersync

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"hearth/relay/admin/computer"
)

// Plan is a clean-up that is ready to be shown and confirmed. Only [Cleanup.Plan] makes one, and
// [Cleanup.Run] removes nothing that it does not describe.
type Plan struct {
	computer.CleanupEffect
	decision *decision
}

// Plan decides what p removes from the folder as it is now. It changes nothing.
func (c *Cleanup) Plan(ctx context.Context, p computer.CleanupPolicy) (Plan, error) {
	d := &decision{policy: p, sparePeriod: sparePeriod, chunks: make(map[int64]chunkState)}
	if p.Unfinished {
		d.sparePeriod = math.MinInt64
	}

	if err := c.decide(ctx, d); err != nil {
		return Plan{}, err
	}
	return Plan{CleanupEffect: d.CleanupEffect, decision: d}, nil
}

func (c *Cleanup) decide(ctx context.Context, d *decision) error {
	listed, err := c.refresh(ctx)
	if err != nil {
		return err
	}

	if d.cursor, err = c.log.index.cursor(); err != nil {
		return err
	}
	d.examined = d.cursor.Seq

	s, err := c.chooseVersions(ctx, d)
	if err != nil {
		return err
	}
	if err := c.chooseBlobs(ctx, d, listed); err != nil {
		return err
	}
	if err := c.chooseLost(ctx, d); err != nil {
		return err
	}

	if d.DamagedStreams, err = c.damagedStreams(ctx); err != nil {
		return err
	}

	s.describe(d)
	if d.Purged > 0 {
		if d.Streams, err = EarlierStreams(ctx, c.options); err != nil {
			return err
		}
	}
	return c.findMassChanges(d)
}

// loggedVersion is a version and the position of its entry.
type loggedVersion struct {
	record
	seq uint64
}

// eachHistory visits the head and the other versions of each path.
func eachHistory(x *index, visit func(head record, all []loggedVersion) error) error {
	return x.heads(func(head record) error {
		var all []loggedVersion
		err := x.versions(head.Path, func(r record, seq uint64) error {
			all = append(all, loggedVersion{r, seq})
			return nil
		})
		if err != nil {
			return err
		}
		return visit(head, all)
	})
}

// choice is the earlier versions that a clean-up does not simply keep.
type choice struct {
	expired  []record
	purged   []record
	repeated []record          // purged by an earlier clean-up on this computer
	marked   []record          // versions that the log has purged or retired without a confirmation here
	deleted  [][]loggedVersion // the histories of the deleted paths
}

// chooseVersions marks the chunks of all versions.
func (c *Cleanup) chooseVersions(ctx context.Context, d *decision) (*choice, error) {
	isOld, err := c.ageTest(ctx, d)
	if err != nil {
		return nil, err
	}

	contents, err := c.purgedContents(d.policy.Purge, d)
	if err != nil {
		return nil, err
	}

	confirmed, err := c.log.index.purgedVersions("confirmed")
	if err != nil {
		return nil, err
	}
	logged, err := c.log.index.purgedVersions("true")
	if err != nil {
		return nil, err
	}

	s := new(choice)
	err = eachHistory(c.log.index, func(head record, all []loggedVersion) error {
		d.mark(head, chunkCurrent|chunkKept)
		if head.Kind != kindFile {
			s.deleted = append(s.deleted, all)
		}

		for i, v := range all {
			var id hash
			if len(logged) > 0 { // hashing is the main cost
				id = v.id()
			}

			switch {
			case len(v.Chunks) == 0 || isHead(v.record, head):
			case confirmed[id]:
				d.mark(v.record, chunkPurged)
				s.repeated = append(s.repeated, v.record)
			case len(contents) > 0 && contents[v.contentID()]:
				d.mark(v.record, chunkPurged)
				s.purged = append(s.purged, v.record)
				d.purges = append(d.purges, v.record)
			case isOld(replacement(all[i:])):
				d.mark(v.record, chunkUsed)
				s.expired = append(s.expired, v.record)
			default:
				if err := c.keepUnlessMarked(ctx, d, s, v.record, logged[id]); err != nil {
					return err
				}
			}
		}
		return ctx.Err()
	})

	s.settleMarked(d, logged)
	return s, err
}

func isHead(r, head record) bool {
	return maps.Equal(r.Vector, head.Vector) && r.sameContent(head)
}

// keepUnlessMarked keeps v. If the log has purged or retired it while the relay can still
// deliver it, it leaves that to settleMarked.
func (c *Cleanup) keepUnlessMarked(ctx context.Context, d *decision, s *choice, v record, purged bool) (err error) {
	marked := purged
	if !marked && slices.ContainsFunc(v.Chunks, func(part chunk) bool { return len(c.log.retired[part.Hash]) > 0 }) {
		exists, err := c.log.index.hasChunks(v, nil)
		if err != nil {
			return err
		}
		marked = !exists
	}

	if marked {
		if marked, err = c.log.canRead(ctx, v); err != nil {
			return err
		}
	}

	if marked {
		s.marked = append(s.marked, v)
	} else {
		d.mark(v, chunkKept)
	}
	return nil
}

// settleMarked keeps the marked versions, unless the policy removes them.
func (s *choice) settleMarked(d *decision, purged map[hash]bool) {
	s.marked = slices.DeleteFunc(s.marked, func(v record) bool { return d.all(v, chunkKept) }) // others hold the content

	for _, v := range s.marked {
		switch {
		case !d.policy.Marked:
			d.mark(v, chunkKept)
		case purged[v.id()]:
			d.mark(v, chunkPurged)
			d.purges = append(d.purges, v)
		default:
			d.mark(v, chunkUsed)
		}
	}
}

// describe counts and names the versions, once it is known which chunks are stored.
func (s *choice) describe(d *decision) {
	for _, v := range s.expired {
		if d.removes(v) {
			d.Expired++
		}
	}

	for _, all := range s.deleted {
		stays := func(v loggedVersion) bool {
			return d.all(v.record, chunkStored) && d.all(v.record, chunkKept|chunkProtected) && !d.all(v.record, chunkCurrent)
		}
		if slices.ContainsFunc(all, func(v loggedVersion) bool { return d.removes(v.record) }) && !slices.ContainsFunc(all, stays) {
			d.Emptied = append(d.Emptied, all[0].Path)
		}
	}

	// A purge is repeated if a restore or an interruption has left some of its content.
	repeated := slices.DeleteFunc(s.repeated, func(v record) bool {
		return !slices.ContainsFunc(v.Chunks, func(c chunk) bool { return d.has(c.Hash, chunkStored) && !d.has(c.Hash, chunkKept) })
	})
	purged := slices.Concat(s.purged, repeated)
	d.Purged = len(purged)
	d.Paths = pathsOf(purged)
	d.Marked = pathsOf(s.marked)
}

// pathsOf returns the paths of versions, sorted and each once.
func pathsOf(versions []record) (paths []string) {
	for _, v := range versions {
		paths = append(paths, v.Path)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// replacement returns the version that replaced the first of versions. One that lost a race
// was replaced when it arrived.
func replacement(versions []loggedVersion) loggedVersion {
	i := slices.IndexFunc(versions, func(v loggedVersion) bool { return v.Vector.after(versions[0].Vector) })
	return versions[max(i, 0)]
}

// ageTest returns a function that reports whether a version was written before the keep
// period. Either clock can be wrong, so the relay and the author must agree.
func (c *Cleanup) ageTest(ctx context.Context, d *decision) (func(loggedVersion) bool, error) {
	p := d.policy
	var keep time.Duration
	if p.Keep != nil {
		keep = *p.Keep
	}

	now, position, err := c.owner.Cutoff(ctx, c.streamName, keep)
	d.now = now
	if p.Keep == nil {
		return func(loggedVersion) bool { return false }, err
	}

	d.Before = now.Add(-keep)
	return func(v loggedVersion) bool { return keep == 0 || v.seq <= position && v.Synced < d.Before.Unix() }, err
}
