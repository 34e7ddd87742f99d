package sqlite

import (
	"context"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// BlobStreams lists the streams that have blobs enabled, ordered by space and name.
func (r *Reader) BlobStreams(ctx context.Context) (list []blobstore.Usage, err error) {
	err = r.readSince(ctx, blobsVersion, func(conn *connection) error {
		stmt := conn.Prep(`SELECT p.name, s.name, s.id, b.count, b.bytes, b.lost
			FROM blob_stream b CROSS JOIN stream s ON s.key = b.stream CROSS JOIN space p ON p.key = s.space
			ORDER BY p.name, s.name`)
		return bind(stmt).each(func(c *columns) bool {
			s := blobstore.Stream{Space: c.text(), Name: c.text()}
			copy(s.Identity[:], c.blob())
			list = append(list, blobstore.Usage{Stream: s, Count: c.uint(), Bytes: c.uint(), Lost: c.uint()})
			return true
		})
	})
	return list, wrapIfError("listing the streams with blobs", err)
}

// Blobs lists at most limit blobs of a stream in any state, ordered by ID. If after is nil,
// it starts at the first. It returns *store.NotFoundError, *store.ReplacedError or
// *store.WrongKindError unless the stream exists with this identity and holds entries.
func (r *Reader) Blobs(ctx context.Context, s blobstore.Stream, after *protocol.BlobID, limit int) ([]blobstore.Blob, error) {
	var id []byte
	if after != nil {
		id = after[:]
	}
	return r.selectBlobs(ctx, s, "id > ?", id, limit)
}

// Blob returns the record of one blob, an error of [Reader.Blobs], or blobstore.ErrNotFound.
func (r *Reader) Blob(ctx context.Context, s blobstore.Stream, id protocol.BlobID) (blobstore.Blob, error) {
	list, err := r.selectBlobs(ctx, s, "id = ?", id[:], 1)
	if err != nil {
		return blobstore.Blob{}, err
	}
	if len(list) == 0 {
		return blobstore.Blob{}, blobstore.ErrNotFound
	}
	return list[0], nil
}

func (r *Reader) selectBlobs(ctx context.Context, s blobstore.Stream, condition string, id []byte, limit int) (list []blobstore.Blob, err error) {
	err = r.read(ctx, func(conn *connection) error {
		row, err := r.lookup(conn, s.Ref)
		if err != nil {
			return err
		}
		if err := checkBlobStream(s, row.Identity, row.Kind); err != nil || !conn.hasVersion(blobsVersion) {
			return err
		}

		stmt := conn.Prep(`SELECT id, size, stored_at, state, verified_at FROM blob WHERE stream = ? AND ` + condition + ` ORDER BY id`)
		err = bind(stmt).int(row.key).blob(id).each(func(c *columns) bool {
			var b blobstore.Blob
			copy(b.ID[:], c.blob())
			b.Size = c.int()
			b.Stored = c.time()
			b.State = blobstore.State(c.int())
			b.Verified = c.time()
			list = append(list, b)
			return len(list) < limit
		})
		return wrapIfError("listing the blobs of "+s.Name, err)
	})
	return list, err
}

// checkBlobStream checks that the stream with this identity and kind can hold s's blobs.
func checkBlobStream(s blobstore.Stream, identity protocol.Identity, kind store.Kind) error {
	switch {
	case identity != s.Identity:
		return &store.ReplacedError{Ref: s.Ref, Sent: s.Identity, Now: identity}
	case kind != store.Entries:
		return &store.WrongKindError{Ref: s.Ref, Kind: kind}
	}
	return nil
}

// RecordBlobs enables blobs for a stream, and adds or replaces the given records in one
// transaction. They count toward the quota, but it does not refuse them. It returns the
// errors of [Reader.Blobs] and [Store.Append].
func (s *Store) RecordBlobs(ctx context.Context, stream blobstore.Stream, blobs ...blobstore.Blob) error {
	return s.writer.do(ctx, newRecordOp(stream, blobs))
}

func newRecordOp(stream blobstore.Stream, blobs []blobstore.Blob) *blobsOp {
	return &blobsOp{stream: stream, apply: func(conn *connection, key int64) error { return recordBlobs(conn, key, blobs) }}
}

// Blobs is [Store.RecordBlobs] for the current stream. Call it after End.
func (l *Loader) Blobs(blobs ...blobstore.Blob) (err error) {
	defer recoverPrepareError(&err)
	if err := l.begin(); err != nil {
		return err
	}
	return wrapIfError("loading blobs", recordBlobs(l.queries, l.key, blobs))
}

func recordBlobs(conn *connection, key int64, blobs []blobstore.Blob) error {
	if err := bind(conn.Prep(`INSERT OR IGNORE INTO blob_stream (stream) VALUES (?)`)).int(key).exec(); err != nil {
		return err
	}

	stmt := conn.Prep(`INSERT INTO blob (stream, id, size, stored_at, state, verified_at) VALUES (?1, ?2, ?3, ?4, ?5, ?6)
		ON CONFLICT DO UPDATE SET size = ?3, stored_at = ?4, state = ?5, verified_at = ?6`)
	for _, b := range blobs {
		if err := bind(stmt).int(key).blob(b.ID[:]).int(b.Size).time(b.Stored).int(int64(b.State)).time(b.Verified).exec(); err != nil {
			return err
		}
	}
	return nil
}

// MarkBlobs updates the state and verification time of blobs. It skips those that were
// deleted or stored again since their record was read. So a verification needs no lock, and
// cannot overwrite a repair.
func (s *Store) MarkBlobs(ctx context.Context, stream blobstore.Stream, blobs ...blobstore.Blob) error {
	return s.writer.do(ctx, &blobsOp{stream: stream, apply: func(conn *connection, key int64) error {
		stmt := conn.Prep(`UPDATE blob SET state = ?, verified_at = ? WHERE stream = ? AND id = ? AND stored_at = ?`)
		for _, b := range blobs {
			if err := bind(stmt).int(int64(b.State)).time(b.Verified).int(key).blob(b.ID[:]).time(b.Stored).exec(); err != nil {
				return err
			}
		}
		return nil
	}})
}

// ForgetBlobs deletes records, and returns the total size of the intact blobs among them.
func (s *Store) ForgetBlobs(ctx context.Context, stream blobstore.Stream, ids ...protocol.BlobID) (bytes int64, err error) {
	op := &blobsOp{stream: stream, apply: func(conn *connection, key int64) error {
		stmt := conn.Prep(`DELETE FROM blob WHERE stream = ? AND id = ?`)
		for _, id := range ids {
			if err := bind(stmt).int(key).blob(id[:]).exec(); err != nil {
				return err
			}
		}
		return nil
	}}
	if err := s.writer.do(ctx, op); err != nil {
		return 0, err
	}
	return -op.growth, nil
}

// blobsOp changes the inventory of a stream.
type blobsOp struct {
	stream blobstore.Stream
	apply  func(conn *connection, key int64) error

	usage  *spaceUsage
	growth int64 // of the stream's blobs, in bytes
}

func (o *blobsOp) ref() store.Ref { return o.stream.Ref }

func (*blobsOp) large() bool { return false }

func (o *blobsOp) step(t *transaction) (bool, error) {
	o.usage = &t.w.usage
	o.growth = 0
	s, err := t.stream(o.ref())
	if err != nil {
		return false, err
	}
	if s == nil {
		return false, &store.NotFoundError{Ref: o.ref()}
	}
	if err := checkBlobStream(o.stream, s.id, s.kind); err != nil {
		return false, err
	}

	before, _, err := blobBytes(t.w.queries, s.key)
	if err != nil {
		return false, err
	}
	if err := o.apply(t.w.queries, s.key); err != nil {
		return false, err
	}
	after, _, err := blobBytes(t.w.queries, s.key)
	o.growth = after - before
	return true, err
}

func (o *blobsOp) committed() bool {
	o.usage.add(o.ref(), uint64(o.growth)) // a negative value wraps around and subtracts
	return true
}

// blobBytes returns the size of a stream's intact blobs, and whether it has blobs enabled.
func blobBytes(conn *connection, key int64) (bytes int64, enabled bool, err error) {
	enabled, err = bind(conn.Prep(`SELECT bytes FROM blob_stream WHERE stream = ?`)).int(key).one(func(c *columns) { bytes = c.int() })
	return bytes, enabled, err
}
