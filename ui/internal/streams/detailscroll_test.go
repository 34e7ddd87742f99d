package streams

import (
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// A screen of 1920×1080 at scale 2 leaves the window about 960×500.
func TestDetailsScrollWithTheList(t *testing.T) {
	for kind, fill := range map[string]func(*screentest.Harness){
		"entries": func(h *screentest.Harness) { h.Write("notes", make([]string, 50)...) },
		"events":  func(h *screentest.Harness) { h.Publish(screentest.NumberedEvents("door.opened", 50)...) },
	} {
		t.Run(kind, func(t *testing.T) {
			s := newFixture(t)
			fill(s.Harness)
			d := openDetail(s)
			list, outer := d.list(), d.scroll.scroll
			s.Frame.Resize(fyne.NewSize(960, 500))
			wheel := func(dy float32) {
				for range 20 {
					test.Scroll(s.Canvas, fyne.NewPos(800, 470), 0, dy)
				}
				s.Drain()
			}

			wheel(-25)
			driver := fyne.CurrentApp().Driver()
			bottom := driver.AbsolutePositionForObject(outer).Y + outer.Size().Height
			if visible := bottom - driver.AbsolutePositionForObject(list).Y; visible < widgets.MinListHeight {
				t.Errorf("only a height of %v of the list is visible", visible)
			}
			if list.GetScrollOffset() == 0 {
				t.Error("the list did not scroll after the details")
			}

			wheel(30)
			if outer.Offset.Y != 0 || list.GetScrollOffset() != 0 {
				t.Errorf("after scrolling up, the offsets are %v and %v", outer.Offset.Y, list.GetScrollOffset())
			}

			// An open entry gets the wheel, and fits the pane.
			wheel(-25)
			list.Select(0)
			s.Drain()
			uitest.WantNoText(t, d.content, "Identity")
			if d.scroll.wheel.Visible() || outer.Offset.Y != 0 {
				t.Errorf("the details still scroll, at offset %v", outer.Offset.Y)
			}

			s.View.Escape()
			s.Frame.Resize(fyne.NewSize(1180, 760))
			if d.detailView.Size() != outer.Size() {
				t.Errorf("in a large window, the details have size %v in a pane of %v", d.detailView.Size(), outer.Size())
			}
		})
	}
}
