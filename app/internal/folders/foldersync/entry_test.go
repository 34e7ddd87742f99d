package foldersync

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/client"
)

var sampleRecord = record{
	Path: "a", Kind: kindFile, Vector: vector{2: 1, 1: 9}, Chunks: []chunk{{Size: 3}}, Executable: true, Modified: 4, Synced: 5, Computer: "c",
}

func TestEntryFormatIsStable(t *testing.T) {
	want := hex.EncodeToString([]byte("hearth-sync")) + "01" + "a10281a8" + "016161" + "0201" + "03a201090201" +
		"0481825820" + strings.Repeat("00", 32) + "03" + "05f5" + "0604" + "0705" + "086163"
	if got := hex.EncodeToString(entryIn(format1, sampleRecord)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

var sampleEntry = entry{
	format: format2, Start: &start{From: []string{"a"}}, MovedTo: "b", After: "d",
	Blobs: []announcement{{Pieces: []piece{{Length: 5}}}}, Lists: [][]chunk{{{Size: 6}}},
	History: []cbor.RawMessage{encode(record{Lists: []hash{{}}})}, Purges: []purge{{Size: 7}}, Retire: &retirement{After: "c", Blobs: []client.BlobID{{}}},
}

func TestEntryFormat2IsStable(t *testing.T) {
	zero := "5820" + strings.Repeat("00", 32)
	want := hex.EncodeToString([]byte("hearth-sync")) + "02" + "a8" + "038182" + zero + "8182" + zero + "05" + "04818182" + zero + "06" +
		"0581a6" + "0160" + "0200" + "03f6" + "0700" + "0860" + "0981" + zero + "06826163" + "81" + zero +
		"078183" + zero + zero + "07" + "08a101816161" + "096162" + "0a6164"
	if got := hex.EncodeToString(encodeEntry(sampleEntry)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestChunkingIsStable(t *testing.T) {
	for _, test := range []struct {
		format format
		size   int
		want   string
	}{
		{format1, 400_000, "[133439 80269 34074 77360 69631 5227] 7fa8420d"},
		{format2, 4_000_000, "[568814 732914 536064 776664 527160 858384] a9a65b8b"},
	} {
		dir := t.TempDir()
		check(t, os.WriteFile(filepath.Join(dir, "f"), []byte(randomText(test.size)), 0o600))
		tree, err := openTree(dir, MaxFileSizeLimit, func(int64) (format, error) { return test.format, nil })
		check(t, err)
		l, err := tree.read("f")
		check(t, errors.Join(err, tree.root.Close()))
		var sizes []uint32
		for _, c := range l.Chunks {
			sizes = append(sizes, c.Size)
		}
		if got := fmt.Sprintf("%d %x", sizes, l.Chunks[0].Hash[:4]); got != test.want {
			t.Errorf("format %d: got %s, want %s", test.format, got, test.want)
		}
	}
}

func TestLongestChunkListSpansEntries(t *testing.T) {
	needtest.Long(t, "lists the chunks of the largest file")
	t.Parallel()
	_, a, _ := pair(t, files{"f": "0"})
	f, err := a.db.file("f")
	check(t, err)
	long := record{Path: "long", Kind: kindFile, Vector: vector{1: 1}, Chunks: slices.Repeat(f.head.Chunks, maxChunks)}
	w := newEntryWriter(format2)
	w.addRecord(long)
	entries := w.take()
	if len(entries) < 2 {
		t.Errorf("got %d entries", len(entries))
	}

	a.push(entries...)
	check(t, a.newReplica().pull(t.Context()))
	if f, err := a.db.file("long"); err != nil || f.head.id() != long.id() {
		t.Errorf("the head has %d chunks: %v", len(f.head.Chunks), err)
	}
}

func FuzzEntry(f *testing.F) {
	f.Add(entryOf(sampleRecord, record{Path: "../x"}))
	f.Add(entryIn(format1, sampleRecord))
	f.Add(encodeEntry(sampleEntry))
	list := func(hash) []chunk { return sampleRecord.Chunks }
	f.Fuzz(func(t *testing.T, data []byte) {
		e, _ := decodeEntry(data)
		for _, raw := range append(e.Records, e.History...) {
			r, err := decodeRecord(raw, e.format, list)
			if err != nil {
				continue
			}
			if again, err := decodeRecord(encode(r), e.format, nil); err != nil || !again.matches(r) {
				t.Errorf("%+v does not survive encoding: %v", r, err)
			}
			if name := conflictName(r, 1); !fs.ValidPath(r.Path) || !fs.ValidPath(name) {
				t.Errorf("accepted %q with the conflict copy %q", r.Path, name)
			}
		}
	})
}
