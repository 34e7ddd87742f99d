package foldersync

import (
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// chunkState is what a clean-up knows about a chunk.
type chunkState uint8

const (
	chunkUsed      chunkState = 1 << iota // by any version
	chunkCurrent                          // by a head
	chunkKept                             // by a version that stays
	chunkPurged                           // by a purged version
	chunkStored                           // in a blob that the relay has or has lost
	chunkPlaced                           // one of its copies has been chosen to stay
	chunkGivenUp                          // it is kept only if a copy can be read
	chunkProtected                        // in a protected blob
)

// decision is the steps of a plan. A run can only take steps away.
type decision struct {
	computer.CleanupEffect
	policy      computer.CleanupPolicy
	cursor      client.Cursor // the end of the log that the plan describes
	now         time.Time     // by the relay's clock
	sparePeriod time.Duration
	purgedAt    int64  // when the last of the purged paths was deleted, in Unix seconds
	examined    uint64 // the position up to which versions are in chunks
	chunks      map[int64]chunkState

	purges         []record               // whose purge is still to be logged and confirmed
	lost           map[hash][]record      // the versions that are given up, by their unreadable chunks
	protectedBlobs map[client.BlobID]bool // the data from before a restore needs them
	purging        []client.BlobID        // the blobs with purged content

	drop    []client.BlobID
	repack  []announcement // with the pieces that stay
	salvage []announcement // like repack, for damaged and then for retired blobs
}

// blobCount returns the number of blobs that a run may delete.
func (d *decision) blobCount() int { return len(d.drop) + len(d.repack) + len(d.salvage) }

func (d *decision) mark(r record, state chunkState) {
	for _, c := range r.Chunks {
		d.chunks[prefix(c.Hash)] |= state | chunkUsed
	}
}

func (d *decision) has(h hash, state chunkState) bool { return d.chunks[prefix(h)]&state != 0 }

// all reports whether every chunk of r has a state.
func (d *decision) all(r record, state chunkState) bool {
	return !slices.ContainsFunc(r.Chunks, func(c chunk) bool { return !d.has(c.Hash, state) })
}

// removes reports whether r can be restored now, but not after the clean-up.
func (d *decision) removes(r record) bool {
	return d.all(r, chunkStored) && !d.all(r, chunkKept|chunkProtected)
}

func (d *decision) keepsAny(a announcement) bool {
	return slices.ContainsFunc(a.Pieces, func(p piece) bool { return d.has(p.Hash, chunkKept) })
}

// purgesAny reports whether a has a purged piece that no kept version needs.
func (d *decision) purgesAny(a announcement) bool {
	return slices.ContainsFunc(a.Pieces, func(p piece) bool { return d.has(p.Hash, chunkPurged) && !d.has(p.Hash, chunkKept) })
}

// protect leaves a blob alone that the relay would not delete. A repack would only add data.
func (d *decision) protect(a announcement, unused int64) {
	d.Protected += unused
	for _, p := range a.Pieces {
		d.chunks[prefix(p.Hash)] |= chunkProtected
	}
}

// placePieces returns a with only the pieces that stay, and whether another one was purged.
func (d *decision) placePieces(a announcement, recent bool) (rest announcement, purged bool) {
	rest.ID = a.ID
	for _, p := range a.Pieces {
		state := d.chunks[prefix(p.Hash)] | chunkStored
		if state&(chunkUsed|chunkCurrent) == chunkUsed {
			d.History += int64(p.Length)
		}

		spared := recent && state&chunkUsed == 0
		if (spared || state&chunkKept != 0) && state&chunkPlaced == 0 {
			state |= chunkPlaced
			rest.Pieces = append(rest.Pieces, p)
			if spared {
				d.Spared += int64(p.Length)
			}
		}

		d.chunks[prefix(p.Hash)] = state
	}

	purged = d.purgesAny(a)
	if purged {
		d.purging = append(d.purging, a.ID)
	}
	return rest, purged
}

// repackBytes limits the new blobs that are stored before the old ones are deleted, so
// that a clean-up works on a full relay.
const repackBytes = 16 << 20

// repackSteps groups the blobs that are copied before they are deleted. Each damaged blob has
// its own step, because the deletions of its lost files must fit in one entry.
func (d *decision) repackSteps() (steps [][]announcement) {
	var size int64
	for _, a := range d.repack {
		size += a.size()
		if len(steps) == 0 || size > repackBytes || len(steps[len(steps)-1]) == admin.MaxDeletion {
			steps = append(steps, nil)
			size = a.size()
		}
		steps[len(steps)-1] = append(steps[len(steps)-1], a)
	}
	return slices.AppendSeq(steps, slices.Chunk(d.salvage, 1))
}
