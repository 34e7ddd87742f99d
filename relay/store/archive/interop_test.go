package archive_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
)

// interopArchives is the number of archives generated for the Python reader.
const interopArchives = 60

// readResult is the Python reader's output for one archive.
type readResult struct {
	Streams [][3]any
	Lost    []string
	Bad     string
}

// resultOf returns the output for a valid archive, in which the named streams have lost a pack.
func resultOf(m contents, lost ...string) readResult {
	v := readResult{Streams: [][3]any{}, Lost: append([]string{}, lost...)}
	for _, s := range m.Streams {
		if !slices.Contains(lost, s.Name) {
			v.Streams = append(v.Streams, [3]any{s.Name, float64(s.Head), s.Link.String()})
		}
	}
	return v
}

// writeCopies stores the copies of the packs of streams as the page says.
func writeCopies(t *testing.T, folder string, streams []store.Stream, copies packCopies) {
	t.Helper()
	for _, s := range streams {
		dir := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s", s.Space, s.Name, s.Identity))
		for key, data := range copies {
			if key.stream == s.Name {
				writeFile(t, filepath.Join(folder, fmt.Sprintf("backup-blobs/%x/%x/%x", dir[:16], key.id[:1], key.id[:])), data)
			}
		}
	}
}

func writeFile(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}

// A Python reader that implements docs/protocol/archive.md accepts and rejects the same
// archives and finds the same streams.
func TestFormatAsDocumented(t *testing.T) {
	python := needtest.Python(t)
	folder := t.TempDir()
	var files []string
	var want []readResult
	add := func(data []byte, v readResult) (beside string) {
		path := filepath.Join(folder, fmt.Sprint(len(files)), "archive")
		writeFile(t, path, data)
		files, want = append(files, path), append(want, v)
		return filepath.Dir(path)
	}
	archives := rapid.Custom(drawContents)
	for seed := range interopArchives {
		m := archives.Example(seed)
		valid := m.write(t)
		add(valid, resultOf(m))
		at := (seed * 7919) % len(valid)
		corrupt := bytes.Clone(valid)
		corrupt[at] ^= 1
		for _, bad := range [][]byte{corrupt, valid[:at], append(bytes.Clone(valid), 0)} {
			if _, err := read(bytes.NewReader(bad)); err == nil {
				t.Fatal("Go reader accepted a corrupt archive")
			}
			add(bad, readResult{Bad: "corrupt"})
		}
	}
	add(withFile(make([]byte, 1<<20)).write(t), resultOf(contents{})) // with padding
	for _, bad := range invalidBlocks(t) {
		add(bad, readResult{Bad: "corrupt"})
	}

	withPacks := []packed{largestEntry(t), withFullPacks(t, 100_000)}
	for seed := range interopArchives / 3 {
		withPacks = append(withPacks, rapid.Custom(drawPacked).Example(seed))
	}
	for _, m := range withPacks {
		file := m.write(t)
		writeCopies(t, add(file, resultOf(m.contents)), m.Streams, m.copies)

		name := m.Streams[0].Name
		for _, harm := range []harm{missing, damaged} {
			for i := range 2 {
				writeCopies(t, add(file, resultOf(m.contents)), m.Streams, m.harmEach(i, harm))
			}

			last := m.packs[name][len(m.packs[name])-1]
			writeCopies(t, add(file, resultOf(m.contents, name)), m.Streams, m.copies.lose(name, last, harm))
		}
	}

	copies := packCopies{}
	small := threeEntries()
	writeCopies(t, add(validPacks(t, copies), resultOf(small)), small.Streams, copies)
	for _, bad := range invalidPacks(t, copies) {
		writeCopies(t, add(bad, readResult{Bad: "corrupt"}), small.Streams, copies)
	}

	cmd := exec.CommandContext(t.Context(), python, append([]string{"testdata/read.py"}, files...)...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	lines := json.NewDecoder(bytes.NewReader(out))
	for n := range want {
		var got readResult
		if err := lines.Decode(&got); err != nil {
			t.Fatal(err)
		}
		if got.Bad != "" {
			got.Bad = "corrupt" // the wording differs between readers
		}
		if diff := cmp.Diff(want[n], got); diff != "" {
			t.Errorf("archive %d (-want +got):\n%s", n, diff)
		}
	}
}
