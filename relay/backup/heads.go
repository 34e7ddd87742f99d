package backup

import (
	"hearth/relay/admin"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

const (
	// maxHeads limits the synced folders in entry.Heads, so that the marker stays small.
	maxHeads = 1000

	// backupsWithHeads is the number of recent backups that keep entry.Heads.
	backupsWithHeads = 3
)

// headKey names a stream in a marker, which must not show names.
func headKey(s blobstore.Stream) string { return s.Dir()[:16] }

// recordHead notes the head of a recovery stream or a synced folder.
func (j *job) recordHead(s store.Stream, hasBlobs bool) {
	if s.Name == admin.RecoveryStream || hasBlobs && len(j.heads) < maxHeads {
		j.heads[headKey(blobstore.StreamOf(s))] = s.Head
	}
}

// Head returns the last position of a synced folder in the newest backup, or 0 if it records none.
func (l Listing) Head(folder blobstore.Stream) uint64 { return l.newest.Heads[headKey(folder)] }

// HasFolder reports whether the newest backup has a synced folder with blobs. A backup that records
// no positions counts as having it.
func (l Listing) HasFolder(folder blobstore.Stream) bool {
	_, found := l.newest.Heads[headKey(folder)]
	return found || !l.HasHeads()
}

// HasEntry reports whether the newest backup records the entry at position seq of a recovery stream.
func (l Listing) HasEntry(keys blobstore.Stream, seq uint64) bool {
	return l.newest.Heads[headKey(keys)] >= seq
}

// HasHeads reports whether the newest backup records positions. After a restore it may be an old one, which no longer does.
func (l Listing) HasHeads() bool { return l.newest.Heads != nil }
