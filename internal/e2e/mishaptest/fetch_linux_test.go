package mishaptest

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// change is a line of "hearth history --changes --json".
type change struct {
	Number int `json:"change"`
	Files  []file
}

// file is a file in a change, or in "hearth history --json".
type file struct {
	Path    string
	Size    content
	Action  string
	Version int
	Deleted bool
}

func history[T any](h *household, c *computer, path string, flags ...string) (list []T) {
	h.t.Helper()
	r := h.quietly(append([]string{"history", c.dir + "/" + path, "--data", c.data, "--json"}, flags...)...)
	if err := json.Unmarshal([]byte(r.stdout), &list); err != nil {
		h.t.Fatalf("the history of %s: %v\n%s", c.dir, err, r.output)
	}
	return list
}

// fetch returns those of the wanted contents that another computer gets from a relay. It looks
// harder for the owed ones among them.
func (h *household) fetch(r *relay, wanted, owed contents) contents {
	found := make(contents)
	for _, stream := range h.streamsOf(r) {
		if len(found) == len(wanted) {
			break
		}

		reader := h.reader(r, stream)
		if reader == nil {
			continue
		}

		state := []string{".", "--as-of", "0s"} // after the change
		for _, change := range slices.Backward(history[change](h, reader, ".", "--changes")) {
			isNews := func(f file) bool { return wanted[f.Size] && !found[f.Size] && f.Action != "deleted" }
			if slices.ContainsFunc(change.Files, isNews) {
				maps.Copy(found, h.copyState(r, reader, state, wanted))
			}
			state = []string{".", "--before", fmt.Sprint(change.Number)}
		}

		maps.Copy(found, h.fetchVersions(r, reader, owed.without(found)))
	}
	return found
}

// fetchVersions looks in the histories of single files. Only those list a version that a computer
// has uploaded after its successor, as after a restore.
func (h *household) fetchVersions(r *relay, reader *computer, wanted contents) contents {
	found := make(contents)
	if len(wanted) == 0 {
		return found
	}

	for _, f := range history[file](h, reader, ".") {
		hadPath := func(c content) bool { return slices.Contains(h.paths[c], f.Path) }
		if !slices.ContainsFunc(slices.Collect(maps.Keys(wanted.without(found))), hadPath) {
			continue
		}

		for _, v := range history[file](h, reader, f.Path) {
			if wanted[v.Size] && !found[v.Size] && !v.Deleted {
				maps.Copy(found, h.copyState(r, reader, []string{f.Path, "--restore", fmt.Sprint(v.Version)}, wanted))
			}
		}
	}
	return found
}

// copyState returns the wanted contents that an earlier state yields. state is a path and flags.
func (h *household) copyState(r *relay, reader *computer, state []string, wanted contents) contents {
	to := h.newName("copy")
	h.check(os.Mkdir(h.path(to), 0o700))
	defer os.RemoveAll(h.path(to))

	// It fails if any file has expired, but writes the others.
	h.quietly(slices.Concat([]string{"history", reader.dir + "/" + state[0], "--to", to}, state[1:], reader.flags(r))...)

	found := make(contents)
	for c := range maps.Values(h.read(to)) {
		if wanted[c] {
			found[c] = true
		}
	}
	return found
}

// streamsOf returns the folder's streams that a relay has, newest first.
func (h *household) streamsOf(r *relay) (names []string) {
	listed := h.quietly("streams", "--data", r.data, "--json").stdout
	for _, name := range slices.Backward(h.streams) {
		if strings.Contains(listed, name) {
			names = append(names, name)
		}
	}
	return names
}

// reader syncs and returns a computer that ignores every file, so that it has no content and
// repairs none. It returns nil for a stream from which the folder has moved away. All relays share
// it, because a join derives the key, which is slow.
func (h *household) reader(r *relay, stream string) *computer {
	if r.ended[stream] {
		return nil
	}

	var flags []string
	c := h.readers[stream]
	if c == nil {
		c = &computer{dir: h.newName("reader"), data: h.newName("reader-data")}
		h.writeFile(c.dir+"/.hearthignore.local", []byte("*\n"))
		flags = []string{"--stream", stream, "--passphrase-file", stream}
	}

	if c.source != r {
		h.clearIndex(c)
		c.source = r
	}

	result := h.quietly(slices.Concat([]string{"sync", c.dir, "--once"}, c.flags(r), flags)...)
	if strings.Contains(result.output, "has moved") {
		r.ended[stream] = true
		return nil
	}
	if !result.ok {
		h.t.Fatalf("another computer cannot read %s:\n%s", stream, result.output)
	}

	h.readers[stream] = c
	return c
}

// clearIndex makes a reader forget all but its key. Otherwise it would take another relay for a
// restored one, and send it the versions that it has read.
func (h *household) clearIndex(reader *computer) {
	names, _ := filepath.Glob(h.path(reader.data, "folders", "*", "*.db*"))
	for _, name := range names {
		if filepath.Base(name) == "index.db" {
			h.check(os.WriteFile(name, blankDatabase(), 0o600))
		} else {
			h.check(os.Remove(name))
		}
	}
}

// blankDatabase returns a SQLite file without tables. An emptied file would make the reader join again.
func blankDatabase() []byte {
	page := make([]byte, 4096)
	copy(page, "SQLite format 3\x00\x10\x00\x01\x01\x00\x40\x20\x20") // with the page size, versions and payload fractions
	copy(page[100:], "\x0d\x00\x00\x00\x00\x10\x00")                  // an empty leaf for the schema
	return page
}
