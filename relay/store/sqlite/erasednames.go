package sqlite

import (
	"context"
	"time"

	"hearth/relay/store"
)

// ErasedNames returns the blocked names, and when their streams were erased.
func (r *Reader) ErasedNames(ctx context.Context) (map[store.Ref]time.Time, error) {
	names := make(map[store.Ref]time.Time)
	err := r.readSince(ctx, blobsVersion, func(conn *connection) error {
		return bind(conn.Prep(`SELECT space, name, erased_at FROM erased_stream`)).each(func(c *columns) bool {
			ref := store.Ref{Space: c.text(), Name: c.text()}
			names[ref] = c.time()
			return true
		})
	})
	return names, wrapIfError("listing the erased streams", err)
}

// ErasedNames blocks names that [Reader.ErasedNames] has returned.
func (l *Loader) ErasedNames(names map[store.Ref]time.Time) (err error) {
	defer recoverPrepareError(&err)
	if err := l.begin(); err != nil {
		return err
	}
	for ref, at := range names {
		err := bind(l.queries.Prep(`INSERT INTO erased_stream VALUES (?, ?, ?)`)).text(ref.Space).text(ref.Name).time(at).exec()
		if err != nil {
			return wrapError("loading the erased streams", err)
		}
	}
	return nil
}

// Release unblocks the name of an erased stream, if it is blocked.
func (s *Store) Release(ctx context.Context, ref store.Ref) error {
	return s.writer.do(ctx, releaseOp{s.writer, ref})
}

type releaseOp struct {
	w *writer
	store.Ref
}

func (r releaseOp) ref() store.Ref { return r.Ref }

func (releaseOp) large() bool { return false }

func (r releaseOp) step(t *transaction) (bool, error) {
	return true, bind(t.prep(`DELETE FROM erased_stream WHERE space = ? AND name = ?`)).text(r.Space).text(r.Name).exec()
}

func (r releaseOp) committed() bool {
	delete(r.w.erased, r.Ref)
	return true
}

// checkErased returns a *store.ErasedError if a name is blocked.
func (t *transaction) checkErased(ref store.Ref) error {
	if _, blocked := t.w.erased[ref]; blocked {
		return &store.ErasedError{Ref: ref}
	}
	return nil
}
