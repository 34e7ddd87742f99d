package widgets

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/ui/internal/style"
)

// Columns are hidden by priority when the flexible one gets too narrow.
func TestColumnSpans(t *testing.T) {
	c := Columns{MinFlexWidth: 100, List: []Column{
		{Title: "name"}, {Title: "entries", Width: 60}, {Title: "epoch", Width: 40, HidePriority: 2}, {Title: "size", Width: 50, HidePriority: 1},
	}}
	for _, test := range []struct {
		width float32
		want  []span
	}{
		{400, []span{{16, 170}, {202, 60}, {278, 40}, {334, 50}}},
		{300, []span{{16, 126}, {158, 60}, {}, {234, 50}}},
		{250, []span{{16, 142}, {174, 60}, {}, {}}},
		{150, []span{{16, 42}, {74, 60}, {}, {}}}, // priority 0 is never hidden
		{40, []span{{16, 0}, {32, 60}, {}, {}}},
	} {
		if diff := cmp.Diff(test.want, c.spans(test.width), cmp.AllowUnexported(span{})); diff != "" {
			t.Errorf("width %v (-want +got):\n%s", test.width, diff)
		}
	}
}

// In a wide row the last column also ends one gap before the edge.
func TestColumnsNeverOverlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		width := float32(rapid.IntRange(0, 3000).Draw(t, "width"))
		c := Columns{MinFlexWidth: float32(rapid.IntRange(10, 200).Draw(t, "minFlexWidth"))}
		for range rapid.IntRange(0, 5).Draw(t, "fixed") {
			c.List = append(c.List, Column{
				Width:        float32(rapid.IntRange(30, 100).Draw(t, "columnWidth")),
				HidePriority: rapid.IntRange(0, 5).Draw(t, "priority"),
			})
		}
		c.List = slices.Insert(c.List, rapid.IntRange(0, len(c.List)).Draw(t, "flex"), Column{})
		end := float32(0)
		for i, s := range c.spans(width) {
			if s.width == 0 {
				continue
			}
			if s.x < end {
				t.Fatalf("column %d begins at %v, and the one before ends at %v", i, s.x, end)
			}
			end = s.x + s.width
		}
		if width > 700 && end != width-style.Gap {
			t.Fatalf("the last column ends at %v of %v", end, width)
		}
	})
}
