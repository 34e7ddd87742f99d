package series

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestSeriesKeepsTheExtremesOfEachInterval(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var s Series
		var added []Point
		for i, at := range rapid.SliceOf(rapid.Int64Range(-1e13, 1e13)).Draw(t, "times") {
			p := Point{Position: uint64(i + 1), At: at, Value: rapid.Float64Range(-1e6, 1e6).Draw(t, "value")}
			added = append(added, p)
			s.Add(p.Position, time.UnixMilli(p.At), p.Value)
		}

		kept := s.timePoints()
		if !slices.IsSortedFunc(kept, func(a, b Point) int { return cmp.Compare(a.At, b.At) }) {
			t.Fatalf("not in order of time: %v", kept)
		}
		for _, p := range kept {
			if !slices.Contains(added, p) {
				t.Fatalf("%v was never added", p)
			}
		}
		for _, p := range added {
			below := func(k Point) bool { return k.At>>s.overTime.shift == p.At>>s.overTime.shift && k.Value <= p.Value }
			above := func(k Point) bool { return k.At>>s.overTime.shift == p.At>>s.overTime.shift && k.Value >= p.Value }
			if !slices.ContainsFunc(kept, below) || !slices.ContainsFunc(kept, above) {
				t.Fatalf("%v is outside its interval in %v", p, kept)
			}
		}
	})
}

func TestFallingSeriesNeverRises(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var added []Point
		var at int64
		for _, size := range rapid.SliceOfN(rapid.IntRange(1, 30), 1, 100).Draw(t, "batches") {
			at += rapid.Int64Range(0, 1e7).Draw(t, "pause")
			for range size {
				added = append(added, Point{At: at, Value: -float64(len(added) / 2), Position: uint64(len(added) + 1)})
			}
		}
		slices.Reverse(added[:rapid.IntRange(0, len(added)).Draw(t, "head")]) // as a scan visits them

		var s Series
		for _, p := range added {
			s.Add(p.Position, time.UnixMilli(p.At), p.Value)
		}
		for _, kept := range [][]Point{s.timePoints(), s.allPoints()} {
			if !slices.IsSortedFunc(kept, func(a, b Point) int { return cmp.Compare(b.Value, a.Value) }) {
				t.Fatalf("the line rises: %v", kept)
			}
		}
	})
}

func TestOnlyFewLargeBatchesAreSpreadByPosition(t *testing.T) {
	for shape, want := range map[[2]int]bool{{0, 0}: false, {1, 1}: false, {1, 2}: true, {3, 10}: true, {4, 700}: true, {30, 2}: false, {500, 10}: false} {
		batches, size := shape[0], shape[1]
		var s Series
		for i := range batches * size {
			s.Add(uint64(i+1), time.Unix(int64(i/size), 0), 1)
		}
		if got := s.Axis() == Position; got != want {
			t.Errorf("%d batches of %d: by position is %v", batches, size, got)
		}
	}
}

// mergeParts cuts points at random places, and merges the parts from the newest to the oldest.
func mergeParts(t *rapid.T, points []Point) *Series {
	merged := new(Series)
	for len(points) > 0 {
		cut := max(0, len(points)-rapid.IntRange(1, 3000).Draw(t, "values in a part"))
		part := New(merged.Widths())
		for _, p := range points[cut:] {
			part.Add(p.Position, time.UnixMilli(p.At), p.Value)
		}
		merged.Merge(part.Part())
		points = points[:cut]
	}
	return merged
}

func TestCutsDoNotChangeASeries(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		random := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		batch := rapid.SampledFrom([]int{1, 3, 62, 5000}).Draw(t, "batch")
		var whole Series
		var points []Point
		var p Point
		for range 4000 {
			if random.IntN(batch) == 0 {
				p.At += random.Int64N(60_000) - 5000 // a clock can be set back
			}
			p.Position += 1 + random.Uint64N(9)
			p.Value = float64(random.IntN(6))
			points = append(points, p)
			whole.Add(p.Position, time.UnixMilli(p.At), p.Value)
		}

		merged := mergeParts(t, points)
		if got, want := merged.Part(), whole.Part(); !reflect.DeepEqual(got, want) || len(got.Points) > merged.MaxPoints() {
			t.Fatalf("got %v\nwant %v", got, want)
		}
	})
}

func TestSpikeAndOutageSurviveCuts(t *testing.T) {
	const count, outage = 8000, 24 * time.Hour
	rapid.Check(t, func(t *rapid.T) {
		resumed := rapid.IntRange(1, count-1).Draw(t, "first value after the outage")
		points := make([]Point, count)
		for i := range points {
			points[i] = Point{Position: uint64(i + 1), At: int64(i) * time.Hour.Milliseconds(), Value: float64(i % 7)}
			if i >= resumed {
				points[i].At += outage.Milliseconds()
			}
		}
		spike := &points[rapid.IntRange(0, count-1).Draw(t, "spike")]
		spike.Value = 99

		strokes := mergeParts(t, points).Strokes(Time)
		if len(strokes) != 2 || strokes[1][0] != points[resumed] {
			t.Fatalf("%d strokes, of which the last starts at %v", len(strokes), strokes[len(strokes)-1][0])
		}
		if !slices.Contains(slices.Concat(strokes...), *spike) {
			t.Fatal("the spike is missing")
		}
	})
}

// A longer import in the same chart can choose the axis of positions.
func TestManyBatchesKeepSpikesOverPositions(t *testing.T) {
	var s Series
	spikes := map[uint64]float64{1000: 50, 3000: 40}
	for position := range uint64(5100) {
		s.Add(position, time.Unix(int64(max(position, 5000)), 0), spikes[position])
	}

	drawn := slices.DeleteFunc(s.Strokes(Position)[0], func(p Point) bool { return p.Value == 0 })
	if s.Axis() != Time || len(drawn) != len(spikes) {
		t.Errorf("the axis is %v, and the spikes are %v", s.Axis(), drawn)
	}
}
