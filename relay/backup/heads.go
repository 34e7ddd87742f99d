package backup

import (
	"hearth/internal/recovery"
	"hearth/relay/internal/blobstore"
	"hearth/relay/store"
)

const (
	// maxHeads limits the synced folders in entry.Heads, so that the marker stays small.
	maxHeads = 1000

	// backupsWithHeads is the number of recent backups that keep entry.Heads.
	backupsWithHeads = 3
)

// headKey names a stream in a marker, which must not show names.
func headKey(s blobstore.Stream) string { return s.Dir()[:16] }

// recordHead notes a recovery stream with its head, or a synced folder.
func (j *job) recordHead(s store.Stream, hasBlobs bool) {
	switch key := headKey(blobstore.StreamOf(s)); {
	case s.Name == recovery.Stream:
		j.heads[key] = s.Head
	case hasBlobs && len(j.heads) < maxHeads:
		j.heads[key] = 0
	}
}

// LacksEntry reports whether the newest backup has a synced folder, but not the entry at
// position seq of a recovery stream. A backup that records no positions counts as lacking it.
func (l Listing) LacksEntry(folder, keys blobstore.Stream, seq uint64) bool {
	heads := l.newest.Heads
	_, hasFolder := heads[headKey(folder)]
	return heads == nil || hasFolder && heads[headKey(keys)] < seq
}
