package foldersync

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestEmptiedDatabase(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"f": "0"})
		for _, name := range []string{indexFile, streamFile} {
			state := b.stateDir
			b.close()
			check(t, os.Truncate(filepath.Join(state, name), 0))
			if name == indexFile {
				_, _, err := openHistory(b.o.Data, b.o.Dir)
				wantError(t, err, ErrState)
			}

			b.reopen()
			syncAll(b)
			a.apply(files{"a": name})
			b.apply(files{"b": name})
			syncAll(a, b, a)
			a.wantContent(files{"f": "0", "a": name, "b": name})
			b.wantContent(a.files())
		}
	})
}

func TestDamagedIndexIsNamed(t *testing.T) {
	t.Parallel()
	_, _, b := pair(t, files{"f": "0"})
	name := filepath.Join(b.stateDir, indexFile)
	b.close()
	intact, err := os.ReadFile(name)
	check(t, err)

	for _, offset := range []int{0, 4096} {
		data := slices.Clone(intact)
		clear(data[offset:])
		check(t, os.WriteFile(name, data, 0o600))
		_, err = Open(t.Context(), b.o)
		wantError(t, err, ErrIndexDamaged)
	}
}

// An index that has lost its WAL is in an earlier state.
func TestIndexBehindClient(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	name := filepath.Join(b.stateDir, indexFile)
	b.close()
	earlier, err := os.ReadFile(name)
	check(t, err)

	b.reopen()
	a.apply(files{"f": "1"})
	b.apply(files{"g": "1"})
	syncAll(a, b, b)
	b.close()
	check(t, os.WriteFile(name, earlier, 0o600))

	b.reopen()
	syncAll(b)
	b.apply(files{"f": "2", "g": "2"})
	syncAll(b, a)
	a.wantContent(files{"f": "2", "g": "2"})
}

func TestSplitComputerIsCured(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"f": "0", "g": "0"})
		syncAll(b)

		// Release 0.6 continued like this after the index was emptied.
		check(t, b.db.forgetStream())
		check(t, b.db.exec("DELETE FROM files"))
		check(t, b.db.setStart(nil))
		b.mustSync()
		a.apply(files{"f": "a"})
		b.apply(files{"g": "b", "new": "n"})
		a.mustSync()
		b.mustSync()
		a.mustSync()
		b.close()

		_, err := Open(t.Context(), b.o)
		wantError(t, err, errSplit)

		check(t, Forget(b.o.Data, b.o.Dir))
		b.reopen()
		b.wantProblems(map[string]string{})
		a.mustSync()

		want := files{"f": "a", "f(b)": "0", "g": "0", "g(b)": "b", "new": "n"}
		a.wantContent(want)
		b.wantContent(want)
		w.computer("c").wantProblems(map[string]string{})
	})
}

func TestEmptiedChosenKey(t *testing.T) {
	data := t.TempDir()
	check(t, os.WriteFile(filepath.Join(data, chosenFile), nil, 0o600))
	if _, err := ChosenKey(data); err == nil {
		t.Error("an emptied file counts as no choice")
	}
}
