package welcome

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

const runLabel = "Run the relay on this computer"

func open(t *testing.T, values admin.Values, actions Actions) *Page {
	w := uitest.NewWindow(t)
	p := New(layout.NewSpacer(), values, actions, time.Time{})
	w.SetContent(p.Content)
	w.Resize(fyne.NewSize(800, 600))
	return p
}

func TestTicks(t *testing.T) {
	type setting = admin.Value[bool]
	unset := setting{Origin: admin.OriginDefault}
	for _, c := range []struct {
		name               string
		share, open, login setting
		tap                bool
		want, text         string
	}{
		{name: "new", share: unset, login: unset, want: "true true", text: "visible on every network"},
		{name: "unticked", share: unset, login: unset, tap: true, want: "nil nil"},
		{name: "both on", share: setting{Value: true, Origin: admin.OriginFile}, login: setting{Value: true, Origin: admin.OriginFile}, want: "nil nil"},
		{name: "turned off", share: setting{Value: true, Origin: admin.OriginFile}, login: setting{Value: true, Origin: admin.OriginFile}, tap: true, want: "false false"},
		{name: "saved as off", share: setting{Origin: admin.OriginFile}, login: unset, want: "nil true"},
		{name: "--no-share", share: setting{Origin: admin.OriginFlag}, login: unset, tap: true, want: "nil nil", text: "command line"},
		{name: "open", share: unset, open: setting{Value: true, Origin: admin.OriginFile}, login: unset, tap: true, want: "nil nil", text: "without a key"},
		{name: "other data folder", share: unset, login: setting{Origin: admin.OriginFile}, want: "true nil", text: "would replace it"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var got []string
			values := admin.Values{Share: c.share, Open: c.open, Login: c.login}
			p := open(t, values, Actions{Run: func(share, login *bool) {
				for _, change := range []*bool{share, login} {
					text := "nil"
					if change != nil {
						text = fmt.Sprint(*change)
					}
					got = append(got, text)
				}
			}})
			uitest.WantText(t, p.Content, c.text)
			for _, check := range uitest.FindAll[*widgets.Check](p.run) {
				if c.tap {
					test.Tap(check)
				}
			}

			uitest.TapText(t, p.Content, runLabel)
			if got := strings.Join(got, " "); got != c.want {
				t.Errorf("share and login: %s, want %s", got, c.want)
			}
		})
	}
}

// The search changes the text of one row, and moves nothing.
func TestSearch(t *testing.T) {
	var chosen string
	p := open(t, admin.Values{}, Actions{Connect: func(r *devices.AnnouncedRelay, _ *bool) {
		chosen = "none"
		if r != nil {
			chosen = r.Name
		}
	}})
	positions := func() (list []fyne.Position) {
		p.Content.Refresh()
		for _, c := range uitest.FindAll[*widgets.Clickable](p.Content) {
			list = append(list, fyne.CurrentApp().Driver().AbsolutePositionForObject(c))
		}
		return list
	}
	before := positions()

	const markup = "**[Shelf](https://example.com)**"
	relay := []admin.FoundRelay{{Name: markup, ID: "0123abcd", Host: "hearth-0123abcd.local", URLs: []string{"http://192.0.2.7:2451"}}}
	for _, c := range []struct {
		network      admin.Neighbourhood
		after        time.Duration
		text, chosen string
	}{
		{text: "Searching this network", chosen: "none"},
		{network: admin.Neighbourhood{Found: relay}, text: markup + " · 192.0.2.7:2451", chosen: markup},
		{network: admin.Neighbourhood{Found: slices.Repeat(relay, 999)}, text: "999 relays: " + markup, chosen: "none"},
		{after: searchTime, text: "No relay found yet", chosen: "none"},
		{network: admin.Neighbourhood{Trouble: "No network."}, text: "Cannot search", chosen: "none"},
	} {
		p.ShowSearch(c.network, p.started.Add(c.after))
		uitest.WantText(t, p.Content, c.text)
		if after := positions(); len(after) < 3 || !slices.Equal(after, before) {
			t.Errorf("%s: the choices moved from %v to %v", c.text, before, after)
		}

		chosen = ""
		test.Tap(p.resultRow)
		if chosen != c.chosen {
			t.Errorf("%s: chose %q, want %q", c.text, chosen, c.chosen)
		}
	}
}

func TestAlignment(t *testing.T) {
	p := open(t, admin.Values{}, Actions{})
	for text, above := range map[string]string{"Searching": "Connect to my", "The relay's name": "Let the devices"} {
		got := uitest.TextLeft(t, p.Content, text)
		if want := uitest.TextLeft(t, p.Content, above); got != want {
			t.Errorf("%q starts at %v, want %v as %q", text, got, want, above)
		}
	}
}
