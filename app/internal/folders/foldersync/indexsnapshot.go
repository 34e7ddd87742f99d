package foldersync

import (
	"errors"
	"fmt"

	"zombiezen.com/go/sqlite"
)

// freeze makes x a snapshot. It no longer sees the writes of other connections, and its own
// first write moves it to a private copy.
func (x *index) freeze() error {
	if err := errors.Join(x.exec("PRAGMA query_only = ON"), x.exec("BEGIN")); err != nil {
		return err
	}
	x.isSnapshot = true
	return x.readFolder() // the first read starts the transaction
}

// detach moves an index to a temporary database, which SQLite deletes when it is closed.
func (x *index) detach() error {
	conn, err := sqlite.OpenConn("", sqlite.OpenReadWrite, sqlite.OpenCreate)
	if err != nil {
		return err
	}

	copied := &index{conn: conn}
	backup, err := sqlite.NewBackup(conn, "main", x.conn, "main")
	if err == nil {
		_, err = backup.Step(-1)
		err = errors.Join(err, backup.Close())
	}
	if err == nil {
		err = copied.prepare()
	}
	if err != nil {
		return errors.Join(fmt.Errorf("cannot copy the sync state to a temporary file: %w", err), conn.Close())
	}

	shared := x.conn
	x.conn = conn
	x.isSnapshot = false
	return shared.Close()
}
