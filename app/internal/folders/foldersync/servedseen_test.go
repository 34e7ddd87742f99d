package foldersync

import (
	"encoding/json"
	"maps"
	"strconv"
	"testing"
	"time"
)

func TestSeenIsLimited(t *testing.T) {
	const count = 2*maxSeen + 1
	var seen Seen
	folder := &Served{dir: "d"}
	for i := range count {
		seen.Add(folder, strconv.Itoa(i), Info{Size: 1})
	}

	if n := len(seen.recent) + len(seen.older); n > 2*maxSeen {
		t.Errorf("it holds %d paths", n)
	}
	for i, want := range map[int]bool{0: false, count - maxSeen: true, count - 1: true} {
		if got := seen.isOutdated("d", strconv.Itoa(i), Info{Size: 2}); got != want {
			t.Errorf("path %d: outdated %v, want %v", i, got, want)
		}
	}
	if seen.isOutdated("other", strconv.Itoa(count-1), Info{Size: 2}) {
		t.Error("a version counts for another folder")
	}
}

func TestSeenIsStored(t *testing.T) {
	var seen, read Seen
	folder := &Served{dir: "d"}
	for i := range maxSeen + 1 {
		seen.Add(folder, strconv.Itoa(i), Info{Size: int64(i), Modified: time.Unix(0, int64(-i-1))})
	}

	data, err := json.Marshal(&seen)
	check(t, err)
	check(t, json.Unmarshal(data, &read))
	if !maps.Equal(read.recent, seen.recent) || !maps.Equal(read.older, seen.older) {
		t.Error("the versions differ")
	}
	if json.Unmarshal([]byte(`{"recent": "AAAA"}`), &read) == nil {
		t.Error("a partial entry is accepted")
	}
	if got, want := seenKey("d", "f"), uint64(0x310056ce01c6b027); got != want {
		t.Errorf("the stored key has changed to %#x", got)
	}
}
