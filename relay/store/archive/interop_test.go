package archive_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/internal/testutil/needtest"
)

// interopArchives is the number of archives generated for the Python reader.
const interopArchives = 60

// readResult is the Python reader's output for one archive.
type readResult struct {
	Streams [][3]any
	Bad     string
}

// A Python reader that implements docs/protocol/archive.md accepts and rejects the same
// archives and finds the same streams.
func TestFormatAsDocumented(t *testing.T) {
	python := needtest.Python(t)
	folder := t.TempDir()
	var files []string
	var want []readResult
	add := func(data []byte, v readResult) {
		path := filepath.Join(folder, fmt.Sprint(len(files)))
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		files, want = append(files, path), append(want, v)
	}
	archives := rapid.Custom(drawContents)
	for seed := range interopArchives {
		m := archives.Example(seed)
		valid := m.write(t)
		v := readResult{Streams: [][3]any{}}
		for _, s := range m.Streams {
			v.Streams = append(v.Streams, [3]any{s.Name, float64(s.Head), s.Link.String()})
		}
		add(valid, v)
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
	add(withFile(make([]byte, 1<<20)).write(t), readResult{Streams: [][3]any{}}) // with padding
	for _, bad := range invalidBlocks(t) {
		add(bad, readResult{Bad: "corrupt"})
	}
	out, err := exec.CommandContext(t.Context(), python, append([]string{"testdata/read.py"}, files...)...).Output()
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
