package sqlite

import (
	"fmt"
	"slices"

	"hearth/internal/base/clock"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// blobTotals counts the records of a stream, and the bytes of its intact blobs.
type blobTotals struct{ count, bytes int64 }

// mendInventory makes the records of the blobs fit the blob store and the entries that are left,
// and recomputes the totals.
func (j *repairJob) mendInventory() error {
	for _, s := range j.sortedStreams() {
		if s.Kind != store.Entries {
			continue
		}
		if err := j.mendBlobs(s); err != nil {
			return err
		}
	}

	return j.execAll(
		"DELETE FROM blob WHERE stream NOT IN (SELECT key FROM stream WHERE kind = 0)",
		"DELETE FROM blob_stream WHERE stream NOT IN (SELECT key FROM stream WHERE kind = 0)",
		"UPDATE blob_stream SET count = 0, bytes = 0, lost = 0",
		"REPLACE INTO blob_stream SELECT stream, sum(state = 0), sum((state = 0) * size), sum(state <> 0) FROM blob GROUP BY stream",
	)
}

// Queries for the totals of stream ?1: as stored, and as its records have them.
const (
	storedBlobTotals = "SELECT count + lost, bytes FROM blob_stream WHERE stream = ?1"
	actualBlobTotals = "SELECT count(*), ifnull(sum((state = 0) * size), 0) FROM blob WHERE stream = ?1"
)

func (j *repairJob) blobTotals(query string, s *salvagedStream) (t blobTotals, found bool, err error) {
	found, err = bind(j.conn.Prep(query)).int(s.key).one(func(c *columns) { t = blobTotals{count: c.int(), bytes: c.int()} })
	return t, found, err
}

// mendBlobs mends the records of one stream. A clean-up deletes the blobs that its entries have
// replaced, so a stream that loses those entries needs the blobs of its backup again.
func (j *repairJob) mendBlobs(s *salvagedStream) error {
	stored, enabled, err := j.blobTotals(storedBlobTotals, s)
	if err != nil {
		return err
	}
	actual, _, err := j.blobTotals(actualBlobTotals, s)
	if err != nil {
		return err
	}

	var listed []blobstore.Blob
	if s.backedUp != nil {
		listed = s.backedUp.blobs
	}
	hasBlobs := enabled || actual.count > 0 || len(listed) > 0
	j.report.CutsFolder = j.report.CutsFolder || hasBlobs && !s.complete
	if s.Head == 0 {
		return nil
	}

	damaged := j.damaged["blob"] || enabled && stored != actual
	behind := s.backedUp != nil && s.backedUp.ahead
	needsBackup := damaged || behind || !s.complete
	if !damaged && (!hasBlobs || !needsBackup && !j.lostCommits) {
		return nil
	}
	j.newInventory = j.newInventory || damaged

	sizes, err := j.BlobSizes(blobstore.StreamOf(s.Stream), stored.bytes > 0 || actual.bytes > 0 || len(listed) > 0)
	if err != nil {
		return err
	}
	if err := j.addStoredBlobs(s, sizes); err != nil {
		return err
	}
	found, _, err := j.blobTotals(actualBlobTotals, s)
	if err != nil {
		return err
	}
	if err := j.settleAbsentBlobs(s, sizes, damaged || behind); err != nil || !needsBackup {
		return err
	}

	taken, err := j.addListedBlobs(s, listed)
	lacking := blobTotals{count: stored.count - found.count, bytes: stored.bytes - found.bytes}
	if lacking.count > 0 && lacking != taken {
		j.reportLoss(fmt.Sprintf("Stored files of %s/%s may be lost, because the blob store has only %d of %d. "+
			"Sync the computers that have the files.", s.Space, s.Name, found.count, stored.count))
	}
	return err
}

func (j *repairJob) addStoredBlobs(s *salvagedStream, sizes map[protocol.BlobID]int64) error {
	for id, size := range sizes {
		err := j.exec("INSERT OR IGNORE INTO blob VALUES (?, ?, ?, ?, 0, 0)", s.key, id[:], min(size, protocol.MaxBlob), clock.Now().UnixMicro())
		if err != nil {
			return err
		}
	}
	return nil
}

// settleAbsentBlobs marks the records as missing whose blobs are not in the store. If the records
// may be outdated, it deletes those that a clean-up had removed before the backup.
func (j *repairJob) settleAbsentBlobs(s *salvagedStream, sizes map[protocol.BlobID]int64, outdated bool) error {
	var absent []blobstore.Blob
	err := j.each("SELECT id, stored_at FROM blob WHERE stream = ?", func(c *columns) error {
		var b blobstore.Blob
		copy(b.ID[:], c.blob())
		b.Stored = c.time()
		if _, found := sizes[b.ID]; !found {
			absent = append(absent, b)
		}
		return nil
	}, s.key)
	if err != nil {
		return err
	}

	for _, b := range absent {
		statement := "UPDATE blob SET state = 1"
		if outdated && s.backedUp != nil && s.backedUp.hasDropped(b) {
			statement = "DELETE FROM blob"
		}
		if err := j.exec(statement+" WHERE stream = ? AND id = ?", s.key, b.ID[:]); err != nil {
			return err
		}
	}
	return nil
}

// hasDropped reports whether a blob is older than the backup, which does not list it.
func (b *backupStream) hasDropped(blob blobstore.Blob) bool {
	_, listed := slices.BinarySearchFunc(b.blobs, blob, func(x, y blobstore.Blob) int { return blobstore.CompareIDs(x.ID, y.ID) })
	return !listed && blob.Stored.Before(b.pass.Made)
}

// addListedBlobs records the blobs as missing that only the backup lists. A repair of the blobs then
// fetches them, and pruning spares their copies until it has.
func (j *repairJob) addListedBlobs(s *salvagedStream, listed []blobstore.Blob) (taken blobTotals, err error) {
	for _, b := range listed {
		err := j.exec("INSERT OR IGNORE INTO blob VALUES (?, ?, ?, ?, 1, 0)", s.key, b.ID[:], b.Size, b.Stored.UnixMicro())
		if err != nil {
			return taken, err
		}
		if j.conn.Changes() > 0 {
			taken.count++
			taken.bytes += b.Size
		}
	}

	if taken.count > 0 {
		j.report.Blobs = append(j.report.Blobs, admin.ReturningBlobs{Space: s.Space, Stream: s.Name, Count: uint64(taken.count), Backup: s.backedUp.pass.name})
	}
	return taken, nil
}
