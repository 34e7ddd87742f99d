package welcome

import (
	"fmt"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/devices"
	"hearth/ui/internal/uitest"
)

const runLabel = "Run the relay on this computer"

func open(t *testing.T, values admin.Values, actions Actions) *Page {
	w := uitest.NewWindow(t)
	p := New(layout.NewSpacer(), values, actions)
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
			for _, check := range uitest.FindAll[*widget.Check](p.run) {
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

func TestAnnouncedRelays(t *testing.T) {
	var chosen *devices.AnnouncedRelay
	p := open(t, admin.Values{}, Actions{Connect: func(r *devices.AnnouncedRelay, _ *bool) { chosen = r }})
	connectIsFirst := func() bool {
		text := uitest.VisibleText(p.Content)
		return strings.Index(text, "Connect to my Hearth") < strings.Index(text, runLabel)
	}
	p.ShowRelays(nil)
	if connectIsFirst() {
		t.Error("connecting is first without a relay")
	}

	const markup = "**[Shelf](https://example.com)**"
	relays := []devices.AnnouncedRelay{{Name: "Attic", LAN: "192.0.2.7:2451"}, {Name: markup}}
	relays = append(relays, make([]devices.AnnouncedRelay, 999)...)
	p.ShowRelays(relays)
	uitest.WantText(t, p.Content, "Attic", "192.0.2.7:2451", markup, "998 more relays")
	uitest.TapText(t, p.Content, markup)
	if !connectIsFirst() || chosen == nil || chosen.Name != markup {
		t.Errorf("connecting is first: %t; chosen: %+v", connectIsFirst(), chosen)
	}

	p.ShowRelays(nil)
	uitest.WantNoText(t, p.Content, "Attic")
	if !connectIsFirst() {
		t.Error("the choices moved back under the pointer")
	}
}
