package adminservice

import (
	"iter"
	"slices"

	"hearth/relay/browse"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Besides the digests, a stream takes up to streamOverhead bytes in the map, and a block up to
// blockOverhead in the slices.
const (
	streamOverhead = 512
	blockOverhead  = 128
)

// digestKey names a stream. A stream that is erased and created again has another identity.
type digestKey struct {
	Ref      store.Ref
	Identity protocol.Identity
}

// block is a full block of a stream.
type block struct {
	Index  uint64 // 0 for the stream's first block
	End    blockEnd
	Digest *browse.Digest // nil if the block has none
}

// blockEnd describes the last entry of a block. Its link covers the content of the stream up to there.
type blockEnd struct {
	Link      protocol.Link
	WrittenAt int64 // in Unix milliseconds
}

// digestSet holds the digests that fit into a limit. It is not safe for concurrent use.
type digestSet struct {
	room    int // the limit minus the memory in use, in bytes
	streams map[digestKey]*streamDigests
}

// streamDigests holds the digests of a stream's first blocks.
type streamDigests struct {
	digests []*browse.Digest // by index; scans share the slice, so its elements never change
	held    []block          // the blocks that have a digest, oldest first
	last    block            // without its digest
}

func newDigestSet(limit int) *digestSet {
	return &digestSet{room: limit, streams: make(map[digestKey]*streamDigests)}
}

// digests returns an element for each block of a stream, up to the last added block.
func (set *digestSet) digests(key digestKey) []*browse.Digest {
	if s := set.streams[key]; s != nil {
		return s.digests
	}
	return nil
}

// add adds a block that comes after the stream's other blocks. Blocks between them get no digest.
// It then drops the oldest digests until the rest fits.
func (set *digestSet) add(key digestKey, b block) {
	s := set.streams[key]
	if s == nil {
		s = new(streamDigests)
		set.streams[key] = s
		set.room -= streamOverhead
	}

	gap := int(b.Index) - len(s.digests)
	s.digests = append(s.digests, make([]*browse.Digest, gap)...)
	s.digests = append(s.digests, b.Digest)
	s.last = block{Index: b.Index, End: b.End}
	set.room -= (gap + 1) * blockOverhead

	if b.Digest != nil {
		s.held = append(s.held, b)
		set.room -= b.Digest.Size()
	}

	for set.room < 0 {
		oldest := set.oldestStream()
		if oldest == nil {
			return
		}
		set.dropFirst(oldest)
	}
}

// oldestStream returns the stream whose first digest is the oldest, or nil if the set has no digest.
func (set *digestSet) oldestStream() (oldest *streamDigests) {
	for _, s := range set.streams {
		if len(s.held) == 0 {
			continue
		}
		if oldest == nil || s.held[0].End.WrittenAt < oldest.held[0].End.WrittenAt {
			oldest = s
		}
	}
	return oldest
}

// dropFirst drops the first digest of a stream. The block keeps its element, so it is not built again.
func (set *digestSet) dropFirst(s *streamDigests) {
	first := s.held[0]
	s.held = slices.Delete(s.held, 0, 1)

	s.digests = slices.Clone(s.digests)
	s.digests[first.Index] = nil
	set.room += first.Digest.Size()
}

// all yields the fewest blocks from which add builds an equal set.
func (set *digestSet) all() iter.Seq2[digestKey, block] {
	return func(yield func(digestKey, block) bool) {
		for key, s := range set.streams {
			for _, b := range s.held {
				if !yield(key, b) {
					return
				}
			}

			lastIsHeld := s.digests[s.last.Index] != nil
			if !lastIsHeld && !yield(key, s.last) {
				return
			}
		}
	}
}

// lastBlocks yields the last block of each stream, without its digest.
func (set *digestSet) lastBlocks() iter.Seq2[digestKey, block] {
	return func(yield func(digestKey, block) bool) {
		for key, s := range set.streams {
			if !yield(key, s.last) {
				return
			}
		}
	}
}
