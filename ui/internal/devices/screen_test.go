package devices

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func openScreen(t *testing.T, names ...string) *screentest.Fixture[*Screen] {
	h := screentest.New(t)
	for _, name := range names {
		h.AddKey(name)
	}
	s := screentest.Open(h, New(h.Env, h.Frame, func() {}))
	s.Reload()
	return s
}

func TestRevoke(t *testing.T) {
	s := openScreen(t, "Phone", "Laptop")
	for _, answer := range []string{"Cancel", "Revoke key"} {
		uitest.WantNoText(t, s.View.content, "revoked")
		uitest.TapText(t, s.View.content, "Revoke…")
		uitest.WantText(t, s.Dialog(), "“Phone” loses its key")
		s.TapDialog(answer)
		s.Reload()
	}
	uitest.WantText(t, s.View.content, "The key of “Phone” is revoked", "still has the keys of its synced folders", "Laptop default read and write", "Phone default revoked")
	if row := s.View.rows[1]; row.key.Name != "Phone" || row.buttons.Visible() {
		t.Error("want the revoked device last and without buttons")
	}
	s.Now = time.Now().Add(keepInactive + time.Minute)
	s.Reload()
	uitest.WantNoText(t, s.View.content, "Phone")
}

func TestRename(t *testing.T) {
	s := openScreen(t, "Phone", "Laptop")
	test.Tap(s.View.rows[0].buttons.Objects[0].(*widget.Button))
	s.Submit("Laptop")
	uitest.WantText(t, s.Dialog(), "choose another name")
	s.Submit(" **Küche** ")
	s.Reload()
	uitest.WantText(t, s.View.content, "**Küche** default")
	if s.Dialog() != nil {
		t.Error("the dialog is still open")
	}
}

func TestCells(t *testing.T) {
	now := time.Date(2026, 3, 10, 12, 0, 0, 0, time.Local)
	past, future := now.Add(-2*time.Hour), now.AddDate(0, 0, 1)
	for want, key := range map[string]console.Key{
		"read only|never|never|0 B":             {Access: console.AccessRead},
		"read and write|never|connected|1.2 MB": {LastSeen: past, Waiting: 1, Traffic: 1_200_000},
		"read and write|2026-03-11|2 h ago|0 B": {LastSeen: past, Expires: future},
		"expired|2026-03-10|never|0 B":          {Expires: past},
		"revoked||2 h ago|0 B":                  {LastSeen: past, Revoked: past, Waiting: 1},
	} {
		if got := cells(key, now)[2:]; !slices.Equal(got, strings.Split(want, "|")) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSmallWindowShowsColumns(t *testing.T) {
	s := openScreen(t, strings.Repeat("W", 64))
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.WantText(t, s.View.content, "Device Space Access Last seen Traffic", "read and write")
}

func TestShowMore(t *testing.T) {
	v := openScreen(t).View
	uitest.WantText(t, v.content, "No devices yet")
	for i := range pageSize + 1 {
		v.keys = append(v.keys, console.Key{Name: "sensor " + strconv.Itoa(i)})
	}
	v.render()
	uitest.WantNoText(t, v.content, "sensor 50")
	uitest.TapText(t, v.content, "Show more")
	uitest.WantText(t, v.content, "sensor 50")
}

func TestShareSwitch(t *testing.T) {
	s := openScreen(t)
	check := s.View.share.Check
	s.Err = errors.New("the port is taken")
	test.Tap(check)
	s.Drain()
	uitest.WantText(t, s.View.content, "The port is taken.", "Only apps on this computer")
	if check.Checked {
		t.Error("the switch is on after an error")
	}
	s.Err, s.Values.Share.Value = nil, true
	test.Tap(check)
	s.Drain()
	uitest.WantText(t, s.View.content, "Only devices that you add")
	if c := s.Applied[1]; !check.Checked || !*c.Share || c.Open != nil {
		t.Errorf("checked %t after %+v", check.Checked, c)
	}
	s.Values.Open.Value = true
	s.Reload()
	uitest.WantText(t, s.View.content, "Keys are not required")
}
