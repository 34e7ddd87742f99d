package series

import (
	"fmt"
	"testing"
	"time"
)

func TestStrokesEndWithTheirValues(t *testing.T) {
	var door Series
	for i, at := range []int64{100, 200, 300, 900} {
		door.AddBoolean(uint64(10*(i+1)), time.UnixMilli(at), float64(i%2))
	}

	for want, l := range map[string]Lasting{
		"[[100 200 300 900]]":        {},
		"[[100 200 300 800] [900]]":  {Limit: 500},
		"[[100 200 250] [300 900]]":  {Gaps: []Point{{Position: 5, At: 50}, {Position: 25, At: 250}, {Position: 26, At: 260}}},
		"[[0 100 100 200 300 900]]":  {Lead: []Point{{At: 0}, {At: 100}}},
		"[[0 50] [100 200 300 900]]": {Lead: []Point{{At: 0}, {At: 50}}},
	} {
		var got [][]int64
		for _, stroke := range l.Strokes(&door, Time) {
			var times []int64
			for _, p := range stroke {
				times = append(times, p.At)
			}
			got = append(got, times)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%+v: got %v, want %s", l, got, want)
		}
	}
}
