package foldersync

import (
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var sampleRecord = record{
	Path: "a", Kind: kindFile, Vector: vector{2: 1, 1: 9}, Chunks: []chunk{{Size: 3}}, Executable: true, Modified: 4, Synced: 5, Computer: "c",
}

func TestEntryFormatIsStable(t *testing.T) {
	want := hex.EncodeToString([]byte("hearth-sync")) + "01" + "a10281a8" + "016161" + "0201" + "03a201090201" +
		"0481825820" + strings.Repeat("00", 32) + "03" + "05f5" + "0604" + "0705" + "086163"
	if got := hex.EncodeToString(entryOf(sampleRecord)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestChunkingIsStable(t *testing.T) {
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "f"), []byte(randomText(400_000)), 0o600))
	tree, err := openTree(dir, DefaultMaxFileSize)
	check(t, err)
	defer tree.root.Close()
	l, err := tree.read("f")
	check(t, err)
	var sizes []uint32
	for _, c := range l.Chunks {
		sizes = append(sizes, c.Size)
	}
	if got, want := fmt.Sprint(sizes), "[133439 80269 34074 77360 69631 5227]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzEntry(f *testing.F) {
	f.Add(entryOf(sampleRecord, record{Path: "../x"}))
	f.Fuzz(func(t *testing.T, data []byte) {
		e, _ := decodeEntry(data)
		for _, raw := range e.Records {
			r, err := decodeRecord(raw)
			if err != nil {
				continue
			}
			if again, err := decodeRecord(encode(r)); err != nil || !again.matches(r) {
				t.Errorf("%+v does not survive encoding: %v", r, err)
			}
			if name := conflictName(r, 1); !fs.ValidPath(r.Path) || !fs.ValidPath(name) {
				t.Errorf("accepted %q with the conflict copy %q", r.Path, name)
			}
		}
	})
}
