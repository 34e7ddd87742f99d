// Package fasttest spares a test program two costs that most tests do not examine: deriving a key
// from a passphrase, and migrating a new database. Call its functions in an init function.
//
// Only tests import this package, so a built program does not contain the cheap key derivation.
package fasttest

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"

	"zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/base/testhook"
)

// UseCheapKeys replaces Argon2id with one hash. No other program can unlock the resulting key
// entries, so it is not for packages whose tests read the format's vectors or share encrypted
// data with a built program. It panics outside a test program.
func UseCheapKeys() {
	if !testing.Testing() {
		panic("fasttest: the cheap key derivation is only for tests")
	}

	testhook.DeriveKey = func(passphrase string, salt []byte, memoryKiB, passes, lanes uint32) []byte {
		sum := sha256.Sum256(fmt.Appendf(nil, "%d %d %d %x %s", memoryKiB, passes, lanes, salt, passphrase))
		return sum[:]
	}
}

// CopyDatabases makes each new database a copy of the first, with its own timeline. It is not
// for the tests of creating a database.
func CopyDatabases() { testhook.BuildDatabase = new(template).copyTo }

// template is the content of an empty database.
type template struct {
	mu       sync.Mutex
	content  []byte // nil until the first database is built
	timeline string // the random ID in content
}

// copyTo writes an empty database to path. It leaves a path that it cannot write to build, so
// that tests get the store's errors.
func (t *template) copyTo(path string, build func(path string) error) error {
	t.mu.Lock()
	content := t.content
	timeline := t.timeline
	t.mu.Unlock()

	if content == nil {
		if err := build(path); err != nil {
			return err
		}
		return t.load(path)
	}

	id := make([]byte, hex.DecodedLen(len(timeline)))
	rand.Read(id)
	content = bytes.ReplaceAll(content, []byte(timeline), hex.AppendEncode(nil, id))

	if err := os.WriteFile(path, content, 0o600); err != nil {
		_ = os.Remove(path) // it may not exist
		return build(path)
	}
	return nil
}

// load makes the database at path the template.
func (t *template) load(path string) error {
	conn, err := sqlite.OpenConn(path, sqlite.OpenReadWrite)
	if err != nil {
		return err
	}
	timeline, err := sqlitex.ResultText(conn.Prep("SELECT id FROM timeline"))
	if err := errors.Join(err, conn.Close()); err != nil {
		return err
	}

	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.content = content
	t.timeline = timeline
	return nil
}
