package foldersync

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

var errGiveUpIncomplete = cause.New(`some lost blobs remain, because a file has come to need them or they are protected after a restore`,
	`see "hearth status", sync, and clean up again`)

// chooseLost reads the kept pieces that only damaged blobs hold, and gives up the versions with
// one that cannot be read. Their other chunks stay like those of any expired version.
func (c *Cleanup) chooseLost(ctx context.Context, d *decision) error {
	if !d.policy.GiveUp {
		return nil
	}

	var hashes []hash
	unread := make(map[hash]bool)
	for _, a := range d.salvage {
		for _, p := range a.Pieces {
			hashes = append(hashes, p.Hash)
			unread[p.Hash] = true
		}
	}

	err := c.log.fetch(ctx, hashes, func(h hash, _ []byte) error {
		delete(unread, h)
		return nil
	})
	if err != nil || len(unread) == 0 {
		return err
	}

	d.lost = make(map[hash][]record)
	return eachHistory(c.log.index, func(head record, all []loggedVersion) error {
		file := computer.LostFile{Path: head.Path}
		for _, v := range all {
			lost := false
			for _, part := range v.Chunks {
				if unread[part.Hash] {
					lost = true
					d.chunks[prefix(part.Hash)] |= chunkGivenUp
					d.lost[part.Hash] = append(d.lost[part.Hash], v.record)
				}
			}

			if lost && isHead(v.record, head) {
				file.Current = true
			} else if lost {
				file.Earlier++
			}
		}

		if file.Current || file.Earlier > 0 {
			d.GivenUp = append(d.GivenUp, file)
		}
		return ctx.Err()
	})
}

// damagedStreams returns the streams from before a move that have lost blobs.
func (c *Cleanup) damagedStreams(ctx context.Context) (names []string, err error) {
	for _, name := range c.log.index.start.From {
		lost, err := c.owner.LostBlobs(ctx, name)
		if err != nil && !errors.Is(err, admin.ErrNotFound) {
			return nil, err
		}
		if len(lost) > 0 {
			names = append(names, name)
		}
	}
	return names, nil
}

// giveUp logs a purge of each version that the retirement of ids gives up, so that a computer
// that still has the file keeps it. It returns the deletions of the current files among them.
// These must share the entry of the retirement: a computer that saw a deletion first would take
// its copy to be in the history, and delete it.
//
// The purges are not recorded as confirmed, so content that a restore brings back stays.
func (c *Cleanup) giveUp(ctx context.Context, d *decision, ids []client.BlobID) (deletions []cbor.RawMessage, err error) {
	versions, err := c.lostWith(d, ids)
	if err != nil || len(versions) == 0 {
		return nil, err
	}

	logged, err := c.log.index.purgedVersions("logged")
	if err != nil {
		return nil, err
	}

	device := rand.Uint64() //nolint:gosec // unique, not secret
	deletion := record{Synced: time.Now().Unix(), Computer: c.options.computer(), Run: newRun()}
	w := newEntryWriter(format2)
	for id, v := range versions {
		if !logged[id] {
			w.addPurges([]purge{v.purge()})
		}

		f, err := c.log.index.file(v.Path)
		if err != nil {
			return nil, err
		}
		if isHead(v, f.head) {
			deletion.Path = v.Path
			deletion.Vector = successor(v.Vector, nil, device)
			deletion.Lost = new(v.contentID())
			deletions = append(deletions, encode(deletion))
		}
	}

	// After new purges, the caller's append fails, and it examines the log again.
	return deletions, c.log.send(ctx, w)
}

// lostWith returns the given-up versions that lose a chunk's last copy with the blobs, by their IDs.
func (c *Cleanup) lostWith(d *decision, ids []client.BlobID) (map[hash]record, error) {
	if len(d.lost) == 0 {
		return nil, nil
	}

	versions := make(map[hash]record)
	for _, id := range ids {
		a, _, err := c.log.index.blob(id)
		if err != nil {
			return nil, err
		}

		for _, p := range a.Pieces {
			if !d.has(p.Hash, chunkGivenUp) {
				continue
			}

			places, err := c.log.index.places(p.Hash)
			if err != nil {
				return nil, err
			}
			if slices.ContainsFunc(places, func(at place) bool { return !slices.Contains(ids, at.blob) }) {
				continue
			}

			for _, v := range d.lost[p.Hash] {
				versions[v.id()] = v
			}
		}
	}
	return versions, nil
}

// checkGivenUp fails if a damaged blob had to stay although the plan gives up lost content.
func (c *Cleanup) checkGivenUp(ctx context.Context, d *decision, removed map[client.BlobID]bool) error {
	if !d.policy.GiveUp {
		return nil
	}

	lost, err := c.owner.LostBlobs(ctx, c.streamName)
	if len(lost) > 0 || slices.ContainsFunc(d.salvage, func(a announcement) bool { return c.log.damaged[a.ID] && !removed[a.ID] }) {
		return errGiveUpIncomplete
	}
	return err
}
