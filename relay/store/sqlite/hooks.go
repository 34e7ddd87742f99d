package sqlite

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"

	"hearth/relay/store"
)

// Hooks lists all hooks, including deleted ones, oldest first.
func (r *Reader) Hooks(ctx context.Context) (list []store.Hook, err error) {
	err = r.readSince(ctx, hooksVersion, func(conn *connection) error {
		return bind(conn.Prep(`SELECT digest, state FROM hook ORDER BY rowid`)).each(func(c *columns) bool {
			list = append(list, store.Hook{Digest: c.blob(), State: []byte(c.text())})
			return true
		})
	})
	if err != nil {
		return nil, openError(r.path, err)
	}
	for _, h := range list {
		if len(h.Digest) != sha256.Size || !h.Deleted() && !json.Valid(h.State) {
			return nil, &CorruptFileError{Path: r.path, Err: errors.New("invalid hook")}
		}
	}
	return list, nil
}

// PutHooks creates or updates hooks atomically. A deleted hook stays deleted.
func (s *Store) PutHooks(ctx context.Context, hooks ...store.Hook) error {
	ref := store.Ref{Name: "the hook table"} // not a valid stream, as in PutAccessKeys
	return s.writer.apply(ctx, ref, func(t *transaction) error { return putHooks(t.w.queries, hooks) })
}

// Hooks writes hooks, like [Store.PutHooks].
func (l *Loader) Hooks(hooks []store.Hook) (err error) {
	defer recoverPrepareError(&err)
	if err := l.begin(); err != nil {
		return err
	}
	return wrapIfError("loading hooks", putHooks(l.queries, hooks))
}

func putHooks(conn *connection, hooks []store.Hook) error {
	stmt := conn.Prep(`INSERT INTO hook (digest, state) VALUES (?, ?)
		ON CONFLICT (digest) DO UPDATE SET state = excluded.state WHERE state != ''`)
	for _, h := range hooks {
		if err := bind(stmt).blob(h.Digest).text(string(h.State)).exec(); err != nil {
			return err
		}
	}
	return nil
}
