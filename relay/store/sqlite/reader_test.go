package sqlite

import (
	"path/filepath"
	"testing"

	"hearth/relay/store"
)

// A statement that cannot be prepared, as after a disk failure, returns an error and
// leaves the store usable.
func TestPrepareError(t *testing.T) {
	s, err := Open(t.Context(), filepath.Join(t.TempDir(), "hearth.db"), Options{Publish: func([]store.Moved) {}})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for range 2 * poolSize() {
		err := s.read(t.Context(), func(conn *connection) error { return exec(conn.Prep("SELECT a FROM nowhere")) })
		if err == nil {
			t.Fatal("invalid read succeeded")
		}
	}
	unpreparable := func(t *transaction) error { return exec(t.prep("DELETE FROM nowhere")) }
	if err := s.writer.apply(t.Context(), store.Ref{Space: "default", Name: "a"}, unpreparable); err == nil {
		t.Fatal("invalid write succeeded")
	}
	if err := s.PutType(t.Context(), store.Type{Space: "default", Name: "a", Schema: []byte(`{}`)}); err != nil {
		t.Errorf("PutType after the errors: %v", err)
	}
}
