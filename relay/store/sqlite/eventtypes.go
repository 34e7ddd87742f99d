package sqlite

import (
	"context"
	"time"

	"hearth/relay/store"
)

// PutType implements [store.Store].
func (s *Store) PutType(ctx context.Context, typ store.Type) error {
	return s.writer.apply(ctx, typesOf(typ.Space), func(t *transaction) error {
		var others int64
		_, err := bind(t.w.stmts.otherTypes).text(typ.Space).text(typ.Name).one(func(row *columns) { others = row.int() })
		if err != nil {
			return err
		}
		if others >= store.MaxTypes {
			return &store.TooManyTypesError{}
		}

		typ.ChangedAt = t.now
		return t.w.stmts.insertType(typ)
	})
}

// DropType implements [store.Store].
func (s *Store) DropType(ctx context.Context, space, name string) error {
	return s.writer.apply(ctx, typesOf(space), func(t *transaction) error {
		if err := bind(t.w.stmts.dropType).text(space).text(name).exec(); err != nil {
			return err
		}
		if t.w.conn.Changes() == 0 {
			return &store.UnknownTypeError{Name: name}
		}
		return nil
	})
}

// typesOf names no stream, so an operation is ordered only with other type changes in the space.
func typesOf(space string) store.Ref { return store.Ref{Space: space} }

// Types implements [store.Store].
func (r *Reader) Types(ctx context.Context, space string) (list []store.Type, err error) {
	err = r.readSince(ctx, eventsVersion, func(conn *connection) error {
		stmt := conn.Prep(`SELECT p.name, t.name, t.schema, t.changed_at FROM space p JOIN event_type t ON t.space = p.key
			WHERE ?1 IN (p.name, '') ORDER BY p.name, t.name`)
		err := bind(stmt).text(space).each(func(c *columns) bool {
			list = append(list, store.Type{Space: c.text(), Name: c.text(), Schema: c.blob(), ChangedAt: time.UnixMilli(c.int()).UTC()})
			return true
		})
		return wrapIfError("listing types", err)
	})
	return list, err
}
