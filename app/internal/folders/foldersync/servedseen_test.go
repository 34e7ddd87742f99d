package foldersync

import (
	"strconv"
	"testing"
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
