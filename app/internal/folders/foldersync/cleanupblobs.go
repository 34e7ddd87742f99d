package foldersync

import (
	"context"
	"slices"
	"time"

	"hearth/relay/client"
)

const (
	// sparePeriod is how long content that no version uses is kept: a video may be on its way.
	sparePeriod = 7 * 24 * time.Hour

	// A blob is repacked once 1/repackShare of it is unused. A higher share would leave most of the
	// space in use when every third photo is deleted.
	repackShare = 32

	// Blobs under smallBlob bytes are merged once there are minSmallBlobs of them.
	smallBlob     = 256 << 10
	minSmallBlobs = 16
)

// chooseBlobs finds the blobs to drop, to repack and to salvage. listed has the relay's intact ones.
func (c *Cleanup) chooseBlobs(ctx context.Context, d *decision, listed map[client.BlobID]client.Blob) error {
	protected, err := c.owner.ProtectedBlobs(ctx, c.streamName)
	if err != nil {
		return err
	}

	d.protectedBlobs = make(map[client.BlobID]bool)
	for _, id := range protected {
		d.protectedBlobs[id] = true
	}

	live, err := c.log.index.liveBlobs()
	if err != nil {
		return err
	}

	// The newest copy of a chunk stays, which completes an interrupted repack.
	slices.Reverse(live)
	if err := c.chooseIntact(d, live, listed); err != nil {
		return err
	}
	if err := c.chooseDamaged(d, listed); err != nil {
		return err
	}

	for _, id := range live {
		delete(listed, id)
	}
	return c.chooseUnused(d, listed)
}

// chooseIntact decides about the live blobs that the relay lists.
func (c *Cleanup) chooseIntact(d *decision, live []client.BlobID, listed map[client.BlobID]client.Blob) error {
	var small []announcement
	for _, id := range live {
		blob, ok := listed[id]
		if !ok {
			continue
		}

		a, _, err := c.log.index.blob(id)
		if err != nil {
			return err
		}

		rest, purged := d.placePieces(a, d.now.Sub(blob.Stored) < d.sparePeriod)
		unused := a.size() - rest.size()
		switch {
		case d.protectedBlobs[id]:
			d.protect(a, unused)
		case len(rest.Pieces) == 0:
			d.drop = append(d.drop, id)
			d.Frees += blob.Size
		case purged || unused*repackShare >= blob.Size:
			d.repack = append(d.repack, rest)
			d.Frees += unused
		case blob.Size < smallBlob:
			small = append(small, rest)
		}
	}

	if len(small) >= minSmallBlobs {
		d.repack = append(d.repack, small...)
	}
	slices.Reverse(d.repack) // keeps the chunks of a file in order
	return nil
}

// chooseDamaged decides about the missing and corrupt blobs. A run copies their readable pieces,
// and deletes each blob unless a version that stays needs another piece of it.
func (c *Cleanup) chooseDamaged(d *decision, listed map[client.BlobID]client.Blob) error {
	for id := range c.log.damaged {
		if _, ok := listed[id]; ok { // the relay has not noticed it
			continue
		}
		d.Lost++

		a, _, err := c.log.index.blob(id)
		if err != nil {
			return err
		}

		rest, _ := d.placePieces(a, false)
		if d.keepsAny(a) {
			d.salvage = append(d.salvage, rest)
		} else {
			d.drop = append(d.drop, id)
		}
	}
	return nil
}

// chooseUnused decides about the relay's blobs that are retired or were never announced. A
// retired blob stays while it has the only copy of a kept chunk, whoever has retired it.
func (c *Cleanup) chooseUnused(d *decision, blobs map[client.BlobID]client.Blob) error {
	ids, err := c.purgedFirst(d, blobs)
	if err != nil {
		return err
	}

	for _, id := range ids {
		blob := blobs[id]
		a, retired, err := c.log.index.blob(id)
		if err != nil {
			return err
		}

		rest, purged := d.placePieces(a, false)
		recent := d.now.Sub(blob.Stored) < d.sparePeriod && blob.Stored.Unix() > d.purgedAt // else it may hold purged content
		switch {
		case d.protectedBlobs[id]:
			d.protect(a, blob.Size-rest.size())
		case !retired && recent:
			d.Spared += blob.Size
		case len(rest.Pieces) > 0 && !purged:
		case d.keepsAny(a): // last, because the copy that stays may still have to be salvaged
			d.salvage = append(d.salvage, rest)
			d.Frees += blob.Size - rest.size()
		default:
			d.drop = append(d.drop, id)
			d.Frees += blob.Size
		}
	}
	return nil
}

// purgedFirst returns the IDs of blobs, beginning with those that hold purged content. Such a blob
// can be deleted only once its kept chunks are in a live blob, so it must not leave them to
// another retired blob.
func (c *Cleanup) purgedFirst(d *decision, blobs map[client.BlobID]client.Blob) ([]client.BlobID, error) {
	var purged, others []client.BlobID
	for id := range blobs {
		a, _, err := c.log.index.blob(id)
		if err != nil {
			return nil, err
		}

		if d.purgesAny(a) {
			purged = append(purged, id)
		} else {
			others = append(others, id)
		}
	}
	return append(purged, others...), nil
}
