//go:build unix

package faulttest_test

import (
	"bytes"
	"context"
	"errors"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
)

// importKills is enough to hit verification, each stream's import and the checkpoint.
const importKills = 8

// A killed import leaves each stream complete or unchanged, and repeating it finishes the
// job.
func TestKillImport(t *testing.T) {
	needtest.Long(t, "slow")
	from := relaytest.Start(t, t.TempDir())
	from.Append(t, "known", 0, []byte("one"))
	early := from.Export(t, "known")
	for _, name := range []string{"first", "known", "last"} {
		for n := range 3 { // each batch spans several transactions
			from.Append(t, name, 1, append([]byte{'S', 1, byte(n)}, make([]byte, 2<<20)...))
		}
	}
	file := from.Export(t, "first", "known", "last")
	path := filepath.Join(t.TempDir(), "all.hearth")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	// Time one complete import.
	began := time.Now()
	if !killAfter(t, time.Hour, "import", path, t.TempDir()) {
		t.Fatal("the uninterrupted import failed")
	}
	took := time.Since(began)
	initial := t.TempDir()
	importInto(t, initial, early)
	for range importKills {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(initial)); err != nil {
			t.Fatal(err)
		}
		killAfter(t, time.Duration(mathrand.Int64N(int64(took))), "import", path, dir)
		checkKilledImport(t, dir, from, file)
	}
}

// importInto imports an archive into a data folder.
func importInto(t *testing.T, dir string, file []byte) {
	t.Helper()
	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	_, err = r.Owner().Import(t.Context(), bytes.NewReader(file))
	if err := errors.Join(err, r.Shutdown(context.Background())); err != nil {
		t.Fatal(err)
	}
}

// checkKilledImport checks the state after a kill, then repeats the import.
func checkKilledImport(t *testing.T, dir string, from *relaytest.Server, file []byte) {
	t.Helper()
	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	}()
	for _, name := range []string{"first", "known", "last"} {
		whole := from.Stream(t, name)
		s, err := r.Owner().Stream(t.Context(), relaytest.Ref(name))
		missing := errors.Is(err, admin.ErrNotFound) && name != "known"
		if !missing && (err != nil || s.Head != whole.Head && (name != "known" || s.Head != 1)) {
			t.Errorf("%s has head %d, %v; want complete or unchanged", name, s.Head, err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "import.part")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("spool file: got %v, want ErrNotExist", err)
	}
	v, err := r.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
	if err != nil || !v.Sound() {
		t.Errorf("Verify = %+v, %v", v, err)
	}
	if _, err := r.Owner().Import(t.Context(), bytes.NewReader(file)); err != nil {
		t.Error(err)
	}
	v, err = r.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
	if err != nil || !v.Sound() || v.Entries != 10 {
		t.Errorf("Verify = %+v, %v", v, err)
	}
}
