package devices

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func openScreen(t *testing.T, names ...string) *screentest.Fixture[*Screen] {
	h := screentest.New(t)
	for _, name := range names {
		h.AddKey(name)
	}
	s := screentest.Open(h, New(h.Env, h.Frame))
	s.Reload()
	return s
}

func TestRevoke(t *testing.T) {
	s := openScreen(t, "Phone", "Laptop")
	for _, answer := range []string{"Cancel", "Revoke key"} {
		uitest.WantNoText(t, s.View.content, "revoked")
		uitest.TapText(t, s.View.content, "Revoke…")
		uitest.WantText(t, s.Dialog(), "“Phone” loses its access key")
		s.TapDialog(answer)
		s.Reload()
	}
	uitest.WantText(t, s.View.content, "The access key of “Phone” is revoked", "still has the keys of its synced folders")
	uitest.WantText(t, s.View.table, "Laptop", "read and write")
	uitest.WantNoText(t, s.View.table, "Phone")
}

// relayWithoutFetches fails to list the fetches.
type relayWithoutFetches struct{ admin.Owner }

func (relayWithoutFetches) Fetches(context.Context, admin.StreamRef) ([]admin.Fetch, error) {
	return nil, errors.New("disk error")
}

func TestDeviceThatIsBehind(t *testing.T) {
	s := openScreen(t, "Sensor")
	s.Write("notes", "a", "b")
	read := httptest.NewRequest(http.MethodGet, "http://127.0.0.1/v1/streams/notes/entries", http.NoBody)
	read.RemoteAddr = "127.0.0.1:40000"
	read.Header.Set("Authorization", "Bearer "+s.AddKey("Desktop").Secret)
	s.Relay.ServeHTTP(httptest.NewRecorder(), read)
	s.Reload()
	uitest.WantNoText(t, s.View.rows[0].content, "fetch")
	uitest.WantText(t, s.View.rows[1].content, "Up to date", "read and write · 127.0.0.1", "up to date in 1 stream")

	s.Write("notes", "c", "d", "e")
	s.Reload()
	uitest.WantText(t, s.View.rows[1].content, "Behind", "3 behind in notes, last fetch just now")

	s.Env.Owner = relayWithoutFetches{s.Env.Owner}
	s.Reload()
	uitest.WantText(t, s.View.table, "Desktop", "Unknown", "Cannot show which device is behind")
	uitest.WantNoText(t, s.View.table, "notes")
}

func TestExpiredKeyIsListedForAWeek(t *testing.T) {
	s := openScreen(t)
	request := admin.KeyRequest{Name: "Guest", Space: "guests", Expires: s.Now.Add(time.Hour)}
	if _, err := s.Env.Owner.AddKey(t.Context(), request); err != nil {
		t.Fatal(err)
	}
	s.Now = s.Now.Add(keepExpired)
	s.Reload()
	uitest.WantText(t, s.View.table, "guests / Guest", "Expired")
	uitest.WantNoText(t, s.View.table, "Revoke")
	s.Now = s.Now.Add(2 * time.Hour)
	s.Reload()
	uitest.WantNoText(t, s.View.content, "Guest")
}

// linkLaptop pairs a computer and returns its key ID.
func linkLaptop(t *testing.T, h *screentest.Harness, isAdmin bool) string {
	t.Helper()
	h.Relay.SetShared(true)
	p, err := h.Env.Owner.StartPairing(t.Context(), admin.PairingRequest{Admin: isAdmin})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := pair(t, h, p.Code); err != nil {
		t.Fatal(err)
	}
	keys, err := h.Env.Owner.Keys(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return keys[len(keys)-1].ID
}

// toggle taps a row's switch, answers the question if there is one, and checks the result.
func toggle(t *testing.T, s *screentest.Fixture[*Screen], row *deviceRow, answer string, want bool) {
	t.Helper()
	test.Tap(row.admin)
	if answer != "" {
		s.TapDialog(answer)
	}
	s.Drain()
	s.Reload()
	if row.key.Admin != want || row.admin.Checked != want || s.Dialog() != nil {
		t.Errorf("after %q: administrator %t, switch %t, want %t", answer, row.key.Admin, row.admin.Checked, want)
	}
}

func TestAdministratorSwitch(t *testing.T) {
	s := openScreen(t, "Sensor")
	uitest.WantNoText(t, s.View.content, "dministrator")
	linkLaptop(t, s.Harness, false)
	s.Reload()
	uitest.WantText(t, s.View.content, adminNote)
	uitest.WantNoText(t, s.View.rows[0].content, "Administrator")

	row := s.View.rows[1]
	toggle(t, s, row, "Cancel", false)
	toggle(t, s, row, "Make administrator", true)
	toggle(t, s, row, "", false)
}

// ownLink is the link of the computer with a key ID.
type ownLink struct {
	computer.Link
	id string
}

func (l ownLink) DeviceStatus() admin.DeviceStatus { return admin.DeviceStatus{KeyID: l.id} }

func TestOwnDevice(t *testing.T) {
	h := screentest.New(t)
	h.Env.Link = ownLink{Link: h.Link(true), id: linkLaptop(t, h, true)}
	s := screentest.Open(h, New(h.Env, h.Frame))
	s.Reload()
	uitest.WantText(t, s.View.content, "this computer")
	uitest.WantNoText(t, s.View.content, "Share on this network")

	uitest.TapText(t, s.View.content, "Revoke…")
	uitest.WantText(t, s.Dialog(), "“laptop” is this computer.", "another administrator")
	s.TapDialog("Cancel")
	toggle(t, s, s.View.rows[0], "Cancel", true)
	toggle(t, s, s.View.rows[0], "Turn off", false)
}

func TestRename(t *testing.T) {
	s := openScreen(t, "Phone", "Laptop")
	test.Tap(s.View.rows[0].controls.Objects[1].(*widgets.Button))
	s.Submit("Laptop")
	uitest.WantText(t, s.Dialog(), "choose another name")
	s.Submit(" **Küche** ")
	s.Reload()
	uitest.WantText(t, s.View.content, "**Küche** never")
	if s.Dialog() != nil {
		t.Error("the dialog is still open")
	}
}

func TestSyncAlertSwitch(t *testing.T) {
	s := openScreen(t, "Phone", "Laptop")
	edit := func(row int) { test.Tap(s.View.rows[row].controls.Objects[1].(*widgets.Button)) }
	edit(0)
	uitest.WantNoText(t, s.Dialog(), "Alert when") // it never synced
	s.TapDialog("Cancel")

	s.View.rows[1].key.SyncAlert = admin.SyncAlertRaised
	edit(1)
	uitest.FindAll[*widgets.Check](s.Dialog())[0].SetChecked(false)
	s.TapDialog("Save")
	s.Reload()
	if got := s.View.keys[1].SyncAlert; got != admin.SyncAlertOff {
		t.Errorf("the alert is %q, want it off", got)
	}
}

func TestCells(t *testing.T) {
	now := time.Date(2026, 3, 10, 12, 0, 0, 0, time.Local)
	past, future := now.Add(-2*time.Hour), now.AddDate(0, 0, 1)
	for want, key := range map[string]admin.Key{
		"never|never|0 B":        {},
		"never|connected|1.2 MB": {LastSeen: past, Waiting: 1, Traffic: 1_200_000},
		"2026-03-11|2 h ago|0 B": {LastSeen: past, Expires: future},
		"2026-03-10|never|0 B":   {Expires: past, Waiting: 1},
	} {
		if got := cells(key, false, now)[1:]; !slices.Equal(got, strings.Split(want, "|")) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSmallWindowShowsColumns(t *testing.T) {
	s := openScreen(t, strings.Repeat("W", 64))
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.WantText(t, s.View.content, "Last seen", "State", "read and write")
}

func TestShowMore(t *testing.T) {
	v := openScreen(t).View
	uitest.WantText(t, v.content, "No computers or apps yet")
	for i := range pageSize + 1 {
		v.keys = append(v.keys, admin.Key{Space: "default", Name: "sensor " + strconv.Itoa(i)})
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

	s.Values.RequireKeys = true
	s.Reload()
	uitest.WantText(t, s.View.content, "Only devices that you add can connect")
	s.Values.Share.Value = false
	s.Reload()
	uitest.WantText(t, s.View.content, "Devices that you add can still connect")
}
