package sqlite

import (
	"context"
	"fmt"
	"time"

	"hearth/relay/store"
)

const (
	// commandRetention is how long a command result is kept. A client that was offline
	// for longer must check the outcome instead of retrying.
	commandRetention = 30 * 24 * time.Hour

	// maxCommands limits the saved results to about 150 MB.
	maxCommands = 1_000_000

	// prunePerCommand is the maximum number of results deleted for each one saved. It
	// shrinks a backlog without slowing commits.
	prunePerCommand = 2
)

// SaveResult implements [store.Store].
func (s *Store) SaveResult(ctx context.Context, c store.Command, result []byte) (first []byte, err error) {
	if err := checkResult(result); err != nil {
		return nil, err
	}

	key := c.Key()
	ref := store.Ref{Space: c.Space, Name: c.Stream} // orders the operation with other copies of the command
	var saved []byte
	err = s.writer.apply(ctx, ref, func(t *transaction) (err error) {
		if saved, err = t.commandResult(key); err != nil || saved != nil {
			return err
		}
		saved = result
		return t.saveCommandResult(key, result)
	})
	if err != nil {
		return nil, err
	}
	return saved, nil
}

func checkResult(result []byte) error {
	if len(result) == 0 || len(result) > store.MaxResult {
		return fmt.Errorf("command result must be 1 to %d bytes, got %d", store.MaxResult, len(result))
	}
	return nil
}

// commandResult returns the saved result of a command, or nil.
func (t *transaction) commandResult(key [16]byte) (result []byte, err error) {
	stmt := t.w.stmts.findCommand
	stmt.BindBytes(1, key[:])
	found, err := stmt.Step()
	if found {
		result = make([]byte, stmt.ColumnLen(0))
		stmt.ColumnBytes(0, result)
	}
	return result, finish(stmt, err)
}

// saveCommandResult saves the first result of a command.
func (t *transaction) saveCommandResult(key [16]byte, result []byte) error {
	t.savedResults++
	return t.w.stmts.insertCommand(store.SavedResult{Key: key, At: t.now, Result: result})
}

// pruneCommands deletes expired and excess results if the transaction saved any.
func (t *transaction) pruneCommands() error {
	if t.savedResults == 0 {
		return nil
	}
	expired := t.now.Add(-commandRetention).UnixMilli()
	return bind(t.w.stmts.pruneCommands).int(int64(prunePerCommand * t.savedResults)).int(expired).int(maxCommands).exec()
}

// Commands implements [store.Store].
func (r *Reader) Commands(ctx context.Context, after uint64, limit int) (list []store.SavedResult, err error) {
	err = r.readSince(ctx, eventsVersion, func(conn *connection) error {
		stmt := conn.Prep("SELECT seq, at, result, key FROM command WHERE seq > ? ORDER BY seq LIMIT ?")
		err := bind(stmt).uint(after).int(int64(limit)).each(func(c *columns) bool {
			saved := store.SavedResult{Seq: c.uint(), At: time.UnixMilli(c.int()).UTC(), Result: c.blob()}
			copy(saved.Key[:], c.blob())
			list = append(list, saved)
			return true
		})
		return wrapIfError("listing commands", err)
	})
	return list, err
}
