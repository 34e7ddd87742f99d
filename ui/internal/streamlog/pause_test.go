package streamlog

import (
	"fmt"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func (s fixture) scroll(pixels float32) {
	uitest.FindAll[fyne.Scrollable](s.list)[0].Scrolled(&fyne.ScrollEvent{Scrolled: fyne.NewDelta(0, -pixels)})
}

// leaveAndReturn does what the driver does when another window comes to the front, and goes again.
func (s fixture) leaveAndReturn() {
	if focused := s.Canvas.Focused(); focused != nil {
		focused.FocusLost()
		focused.FocusGained()
	}
}

// doors returns an event for each of more doors than the window shows.
func doors(state string) (events []string) {
	for i := range 60 {
		events = append(events, fmt.Sprintf(`{"type":"door %d","state":%q}`, i+1, state))
	}
	return events
}

func TestGroupsDoNotPauseUnasked(t *testing.T) {
	for name, act := range map[string]func(fixture){
		"scroll": func(s fixture) { s.scroll(300) },
		"follow": func(s fixture) {
			s.tap("Pause")
			s.tap("Follow")
		},
		"enter in the search": func(s fixture) { s.filter.text.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn}) },
		"return to the window": func(s fixture) {
			s.click(0)
			s.Escape()
			s.Drain()
			s.scroll(100)
			s.leaveAndReturn()
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := screentest.New(t)
			h.Publish(doors("closed")...)
			s := openLog(h)
			s.choose("Group by", "By type")
			s.scroll(100)
			act(s)

			h.Publish(doors("open")...)
			h.Reload()
			uitest.WantText(t, s.list, "state open")
			uitest.WantNoText(t, s.Content, "closed")
			uitest.WantNoText(t, s.Content, "paused")
			if s.list.GetScrollOffset() < 100 {
				t.Error("the groups lost their place")
			}
		})
	}
}

func TestKeysOpenTheMarkedRow(t *testing.T) {
	s := openRooms(t)
	s.Canvas.Focus(s.list)
	s.press(fyne.KeyReturn)
	s.wantSearch("room=attic")
	uitest.WantNoText(t, s.Content, "paused")

	s.press(fyne.KeyDown)
	uitest.WantText(t, s.Content, "Entry 2", "paused")
}

func TestNewSearchClosesTheEntry(t *testing.T) {
	s, _ := openClimate(t)
	s.click(0)
	s.tick("Columns", "c")
	uitest.WantText(t, s.Content, "Event 2", "paused")

	s.search("attic")
	uitest.WantNoText(t, s.Content, "hall")
	uitest.WantNoText(t, s.Content, "paused")
}

func TestHiddenRelayEventCloses(t *testing.T) {
	s, _, _ := openHouse(t)
	s.search("rule_fired")
	s.click(0)
	s.tap("Clear")
	uitest.WantText(t, s.Content, "Envelope")

	s.tick(allTypes, hideRelayEvents)
	uitest.WantNoText(t, s.Content, "Envelope")
}

func TestGoToWithoutMatchesEnds(t *testing.T) {
	s, _ := openClimate(t)
	s.search("cellar")
	s.FocusGoTo()
	s.Submit("1")

	s.Publish(`{"type":"climate","room":"cellar"}`)
	s.Reload()
	s.wantRows(3)
	uitest.WantNoText(t, s.Content, "paused")
}
