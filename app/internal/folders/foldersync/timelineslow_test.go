package foldersync

import (
	"fmt"
	"path/filepath"
	"testing"
)

// slowLog builds the timeline of one computer whose imports are passed by later edits.
type slowLog struct {
	t *testing.T
	x *index
	n uint64
}

// send logs an entry with a new version of each path.
func (l *slowLog) send(synced int64, paths ...string) {
	seq := l.n + 1
	for i, name := range paths {
		l.n++
		v := recordOf(fmt.Sprint(l.n))
		v.Path, v.Vector, v.Synced, v.Computer, v.Run = name, vector{1: l.n}, synced, "laptop", 1
		check(l.t, l.x.addVersion(v, seq, i))
		check(l.t, l.x.advanceHead(v))
	}
}

func photoNames(from, to int) (names []string) {
	for i := from; i < to; i++ {
		names = append(names, fmt.Sprint("photo ", i))
	}
	return names
}

func TestEditsThatPassAChangeStayApart(t *testing.T) {
	const start = 1000
	for name, test := range map[string]struct {
		before []int64 // the times of edits that arrive before the first photo
		during []int64
	}{
		"soon":                   {during: []int64{40}},
		"several":                {during: []int64{40, 45, 100}},
		"much later":             {during: []int64{600, 1200, 1800, 2400, 3000, 3600}},
		"before the first photo": {before: []int64{40}, during: []int64{300}},
	} {
		x, err := openIndex(filepath.Join(t.TempDir(), indexFile))
		check(t, err)
		defer x.Close()

		l := &slowLog{t: t, x: x}
		l.send(0, append(photoNames(0, 100), "note")...)
		for _, delay := range test.before {
			l.send(start+delay, "note")
		}
		for i, delay := range test.during {
			l.send(start, photoNames(10*i, 10*i+10)...)
			l.send(start+delay, "note")
		}
		l.send(start, photoNames(10*len(test.during), 100)...)

		all, err := x.timeline()
		check(t, err)
		photos := all.heads["photo 0"].change
		if len(photos.steps) != 100 || len(all.changes) != 2+len(test.before)+len(test.during) {
			t.Errorf("%s: %d changes, with %d photos in the first", name, len(all.changes), len(photos.steps))
		}

		mass, err := massChanges(x, all.bursts(0))
		check(t, err)
		if len(mass) != 1 || mass[0].Number != photos.number || mass[0].Changed < 100 {
			t.Errorf("%s: mass changes %+v", name, mass)
		}

		series, err := all.series(x, photos)
		check(t, err)
		if len(series) != 1 {
			t.Errorf("%s: the undo covers %d changes", name, len(series))
		}
	}
}
