package sqlite

import (
	"context"
	"time"

	"hearth/relay/store"
)

// PutType implements [store.Store].
func (s *Store) PutType(ctx context.Context, t store.Type) error {
	return s.writer.do(ctx, &typeOp{Type: t})
}

// DropType implements [store.Store].
func (s *Store) DropType(ctx context.Context, space, name string) error {
	return s.writer.do(ctx, &typeOp{Space: space, Name: name, drop: true})
}

// typeOp creates, replaces or deletes an event type.
type typeOp struct {
	store.Type
	drop bool
}

// ref names no stream, so the operation is ordered only with other type changes in the
// space.
func (c *typeOp) ref() store.Ref { return store.Ref{Space: c.Space} }

func (*typeOp) large() bool { return false }

func (c *typeOp) step(t *transaction) (finished bool, err error) {
	if c.drop {
		if err := bind(t.w.stmts.dropType).text(c.Space).text(c.Name).exec(); err != nil {
			return false, err
		}
		if t.w.conn.Changes() == 0 {
			return false, &store.UnknownTypeError{Space: c.Space, Name: c.Name}
		}
		return true, nil
	}
	var others int64
	_, err = bind(t.w.stmts.otherTypes).text(c.Space).text(c.Name).one(func(row *columns) { others = row.int() })
	if err != nil {
		return false, err
	}
	if others >= store.MaxTypes {
		return false, &store.TooManyTypesError{Space: c.Space}
	}
	c.ChangedAt = t.now
	return true, t.w.stmts.insertType(c.Type)
}

func (*typeOp) committed() bool { return true }

// Types implements [store.Store].
func (r *Reader) Types(ctx context.Context, space string) (list []store.Type, err error) {
	err = r.read(ctx, func(conn *connection) error {
		if !conn.hasVersion(eventsVersion) {
			return nil
		}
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
