package sqlite

import (
	"context"
	"crypto/sha256"
	"errors"

	"hearth/relay/store"
)

// AccessKeys lists all access keys, oldest first.
func (r *Reader) AccessKeys(ctx context.Context) (list []store.AccessKey, err error) {
	err = r.readSince(ctx, keysVersion, func(conn *connection) error {
		selected := keyColumns + ", admin_digest, admin"
		if !conn.hasVersion(adminsVersion) {
			selected = keyColumns + ", x'', 0"
		}
		if conn.hasVersion(silenceVersion) {
			selected += ", " + syncColumns
		} else {
			selected += ", 0, 0, 0, 0, 0"
		}
		return bind(conn.Prep(`SELECT ` + selected + ` FROM access_key ORDER BY created_at`)).each(func(c *columns) bool {
			list = append(list, store.AccessKey{
				Digest: c.blob(), Name: c.text(), Space: c.text(), Write: c.bool(), Rate: uint32(c.uint()),
				Created: c.time(), Expires: c.time(), Revoked: c.time(), LastSeen: c.time(), Traffic: c.uint(),
				AdminDigest: c.blob(), Admin: c.bool(),
				Sync: store.KeySync{Last: c.time(), Counted: c.time(), Days: int(c.int()), Reported: c.bool(), Muted: c.bool()},
			})
			return true
		})
	})
	for _, k := range list {
		if len(k.Digest) != sha256.Size || (k.Admin || k.AdminDigest != nil) && len(k.AdminDigest) != sha256.Size {
			return nil, &CorruptFileError{Path: r.path, Err: errors.New("invalid access key digest")}
		}
	}
	if err != nil {
		return nil, openError(r.path, err)
	}
	return list, nil
}

const (
	keyColumns  = "digest, name, space, writable, rate, created_at, expires_at, revoked_at, seen_at, traffic"
	syncColumns = "synced_at, counted_at, silent_days, reported, muted"
)

// PutAccessKeys creates or updates keys atomically. An update changes only the name, the
// usage, Admin and Sync, and may add a revocation.
func (s *Store) PutAccessKeys(ctx context.Context, keys ...store.AccessKey) error {
	ref := store.Ref{Name: "the key table"} // not a valid stream, so no batch blocks the operation; errors quote the name
	return s.writer.apply(ctx, ref, func(t *transaction) error { return putKeys(t.w.queries, keys) })
}

// AccessKeys writes access keys, like [Store.PutAccessKeys].
func (l *Loader) AccessKeys(keys []store.AccessKey) (err error) {
	defer recoverPrepareError(&err)
	if err := l.begin(); err != nil {
		return err
	}
	return wrapIfError("loading access keys", putKeys(l.queries, keys))
}

func putKeys(conn *connection, keys []store.AccessKey) error {
	stmt := conn.Prep(`INSERT INTO access_key (` + keyColumns + `, admin_digest, admin, ` + syncColumns + `)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT (digest) DO UPDATE SET name = excluded.name, seen_at = excluded.seen_at, traffic = excluded.traffic,
			admin = excluded.admin, revoked_at = iif(revoked_at = 0, excluded.revoked_at, revoked_at),
			synced_at = excluded.synced_at, counted_at = excluded.counted_at, silent_days = excluded.silent_days,
			reported = excluded.reported, muted = excluded.muted`)
	for _, k := range keys {
		err := bind(stmt).blob(k.Digest).text(k.Name).text(k.Space).bool(k.Write).uint(uint64(k.Rate)).
			time(k.Created).time(k.Expires).time(k.Revoked).time(k.LastSeen).uint(k.Traffic).blob(k.AdminDigest).bool(k.Admin).
			time(k.Sync.Last).time(k.Sync.Counted).int(int64(k.Sync.Days)).bool(k.Sync.Reported).bool(k.Sync.Muted).exec()
		if err != nil {
			return err
		}
	}
	return nil
}
