package ui

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Columns are hidden by priority when the flexible one gets too narrow.
func TestColumnSpans(t *testing.T) {
	c := columns{minFlexWidth: 100, list: []column{
		{title: "name"}, {title: "entries", width: 60}, {title: "epoch", width: 40, hidePriority: 2}, {title: "size", width: 50, hidePriority: 1},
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
		for _, c := range []columns{streamColumns, entryColumns, entryTextColumns, epochColumns} {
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
			if width > 700 && end != width-gap {
				t.Fatalf("the last column ends at %v of %v", end, width)
			}
		}
	})
}

func TestEllipsis(t *testing.T) {
	style := fyne.TextStyle{}
	for _, text := range []string{"notes", "a-name-that-is-as-long-as-a-name-may-be", "жаркое лето", ""} {
		full := fyne.MeasureText(text, 13, style).Width
		for _, middle := range []bool{false, true} {
			if got := ellipsis(text, middle, full, 13, style); got != text {
				t.Errorf("ellipsis(%q) = %q, want it unchanged", text, got)
			}
		}
		if text == "" {
			continue
		}
		narrow := full - 1
		got := ellipsis(text, false, narrow, 13, style)
		if runes := []rune(got); runes[len(runes)-1] != '…' || fyne.MeasureText(got, 13, style).Width > narrow {
			t.Errorf("ellipsis(%q) = %q, want a prefix that fits", text, got)
		}
		got = ellipsis(text, true, narrow, 13, style)
		begin, end, _ := strings.Cut(got, "…")
		ends := begin != "" && end != "" && strings.HasPrefix(text, begin) && strings.HasSuffix(text, end)
		if fits := fyne.MeasureText(got, 13, style).Width <= narrow; !ends || !fits {
			t.Errorf("ellipsis(%q) = %q, want both ends within the width", text, got)
		}
	}
}
