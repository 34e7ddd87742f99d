package streamlog

import (
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestContentGetsHalfOfTheWidth(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"door"}`)
	h.Write("notes", "milk")
	h.Key = h.AddKey("sensors").Secret
	h.Publish(`{"type":"` + strings.Repeat("long.", 10) + `type"}`)
	h.Write("notes", "bread")
	s := openLog(h)

	for _, stream := range []string{"house", "notes"} {
		s.switchTo(stream)
		for _, width := range []float32{600, 705, 890, 1400} { // 705 in a window of the default size
			s.Content.Resize(fyne.NewSize(width, 600))
			content := width - style.Gap
			for _, column := range s.columns.List {
				if !column.Hidden {
					content -= column.Width + style.Gap
				}
			}
			if content < width/2 {
				t.Errorf("%s: the content has %v of %v pixels", stream, content, width)
			}
		}
		uitest.WantText(t, s.header, "Writer")
		uitest.WantNoText(t, s.header, "Epoch")
	}
}

func TestColumnsStayWhileScrolling(t *testing.T) {
	h := screentest.New(t)
	h.Publish(`{"type":"basement.leak.detected","text":"oldest"}`)
	h.Key = h.AddKey("sensors").Secret
	h.Publish(screentest.NumberedEvents("door", 3*pageRows)...)
	s := openLog(h)
	before := s.columns.List
	uitest.WantNoText(t, s.header, "Writer")

	s.list.ScrollToBottom()
	h.Drain()
	uitest.WantText(t, s.list, "oldest")
	s.list.ScrollToTop()
	h.Reload()
	if !slices.Equal(s.columns.List, before) {
		t.Errorf("the columns changed from %v to %v", before, s.columns.List)
	}

	s.search("oldest")
	uitest.WantText(t, s.list, "basement.leak.detected")
}
