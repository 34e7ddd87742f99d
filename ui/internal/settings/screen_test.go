package settings

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/ui/internal/network"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func newFixture(t testing.TB) *screentest.Fixture[*Screen] {
	t.Helper()
	h := screentest.New(t)
	return screentest.Open(h, New(h.Env, h.Frame, "", false, network.New(h.Env)))
}

func openSettings(t *testing.T, values admin.Values) (*screentest.Fixture[*Screen], *Screen) {
	t.Helper()
	s := newFixture(t)
	s.Values = values
	s.Reload()
	return s, s.View
}

func submit(f *textField, text string) {
	f.Entry.SetText(text)
	f.Entry.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
}

func TestTextIsSavedOnEnterOrLeaving(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	uitest.WantText(t, v.body, "shelf", "/data", "Start Hearth when I log in")
	uitest.WantNoText(t, v.body, "settings.json")
	s.Canvas.Focus(v.name.Entry)
	v.name.Entry.SetText("attic")
	uitest.WantText(t, v.body, "Not saved yet.")
	uitest.TapText(t, v.body, NetworkTab)
	s.Canvas.Focus(v.port.Entry)
	submit(v.port, " 02452 ")
	s.Canvas.Unfocus()
	if len(s.Queue) != 1 {
		t.Errorf("%d changes are saved concurrently, want 1", len(s.Queue))
	}
	s.Reply, s.Values.Port.Value = "Hearth listens on port 2452 now.", 2452
	s.Drain()
	if diff := cmp.Diff([]admin.Change{{Name: new("attic")}, {Port: new(2452)}}, s.Applied); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	uitest.WantText(t, v.body, s.Reply)
	uitest.WantNoText(t, v.body, "Not saved yet.")
}

// Invalid and rejected values show an error and stay in the form.
func TestSaveErrors(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	v.ShowTab(NetworkTab)
	for _, typed := range []string{"http", "-1", "65536", ""} {
		submit(v.port, typed)
		s.Drain()
		uitest.WantText(t, v.pages, "a number from 0 to 65535")
	}
	if len(s.Applied) != 0 {
		t.Errorf("unexpected changes: %+v", s.Applied)
	}
	s.Err = errors.New("port 80 is taken by another program")
	submit(v.port, "80")
	s.Drain()
	uitest.WantText(t, v.pages, "80 Not saved yet. Port 80 is taken by another program.")
	v.port.Entry.SetText("2451")
	uitest.WantNoText(t, v.body, "is taken")
}

func TestRunRetention(t *testing.T) {
	values := screentest.DefaultSettings
	values.RunsKeepDays, values.RunsKeep = admin.Value[int]{Value: 30}, admin.Value[int]{Value: 100_000}
	s, v := openSettings(t, values)
	v.ShowTab(AdvancedTab)
	uitest.WantText(t, v.body, "0 keeps it forever", "30", "100000")
	submit(v.runDays, "a week")
	submit(v.maxRuns, "-1")
	uitest.WantText(t, v.body, "0 to keep runs forever", "0 to keep all")
	submit(v.runDays, "0")
	submit(v.maxRuns, "500")
	s.Drain()
	want := []admin.Change{{RunsKeepDays: new(0)}, {RunsKeep: new(500)}}
	if diff := cmp.Diff(want, s.Applied); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

// Values from flags or the environment are read-only.
func TestFixedSettings(t *testing.T) {
	values := screentest.DefaultSettings
	values.Name.Origin = admin.OriginEnvironment
	values.Port.Origin = admin.OriginFlag
	values.Open = admin.Value[bool]{Value: true, Origin: admin.OriginFlag}
	_, v := openSettings(t, values)
	if v.name.Entry.Visible() || v.port.Entry.Visible() || !v.open.Check.Disabled() {
		t.Error("a fixed setting can be changed")
	}
	uitest.WantText(t, v.body, "shelf", "Set by an environment variable")
	v.ShowTab(NetworkTab)
	uitest.WantText(t, v.body, "2451", "Set on the command line")
	v.ShowTab(AdvancedTab)
	uitest.WantText(t, v.body, shell.OpenWarning)
}

func TestOpenRelayThatRequiresKeys(t *testing.T) {
	values := screentest.DefaultSettings
	values.Open.Value, values.RequireKeys = true, true
	_, v := openSettings(t, values)
	v.ShowTab(AdvancedTab)
	uitest.WantText(t, v.body, "Every client needs an access key")
}

func TestRareSettingsAreAdvanced(t *testing.T) {
	_, v := openSettings(t, screentest.DefaultSettings)
	for _, title := range []string{"Events to record", "Discovery interfaces", "Announced addresses"} {
		v.ShowTab(AdvancedTab)
		uitest.WantText(t, v.body, title)
		v.ShowTab(NetworkTab)
		uitest.WantNoText(t, v.body, title)
	}
	uitest.WantNoText(t, v.body, "Share on this network") // Devices has it
}

func TestRequireKeys(t *testing.T) {
	values := screentest.DefaultSettings
	values.Open.Value = true
	s, v := openSettings(t, values)
	v.ShowTab(AdvancedTab)

	s.Values.RequireKeys = true
	v.requireKeys.Check.SetChecked(true)
	s.Drain()
	if len(s.Applied) != 1 || !*s.Applied[0].RequireKeys {
		t.Fatalf("changes = %+v, want one that requires keys", s.Applied)
	}
	uitest.WantText(t, v.body, "need an access key from Devices")

	// Turning it off would open the relay.
	v.requireKeys.Check.SetChecked(false)
	s.TapDialog("Cancel")
	if len(s.Applied) != 1 || !v.requireKeys.Check.Checked {
		t.Fatalf("Cancel turned the setting off: %+v", s.Applied)
	}
	v.requireKeys.Check.SetChecked(false)
	s.TapDialog("Allow")
	if len(s.Applied) != 2 || *s.Applied[1].RequireKeys {
		t.Errorf("changes = %+v, want a second that requires no keys", s.Applied)
	}
}

// A reload preserves unsaved input.
func TestTypingIsKept(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	v.name.Entry.SetText("attic")
	s.Values.Port.Value = 2460 // changed elsewhere
	s.Reload()
	if v.name.Entry.Text != "attic" || v.port.Entry.Text != "2460" {
		t.Errorf("got %q and %q, want attic and 2460", v.name.Entry.Text, v.port.Entry.Text)
	}
}

// Lists are separated by commas or spaces. An empty field clears the list.
func TestListSettings(t *testing.T) {
	values := screentest.DefaultSettings
	values.Interfaces = admin.Value[[]string]{Value: []string{"eth0", "!eth1"}, Origin: admin.OriginFile}
	values.Advertise = admin.Value[[]string]{Value: []string{"192.0.2.1"}, Origin: admin.OriginFlag}
	s, v := openSettings(t, values)
	v.ShowTab(AdvancedTab)
	uitest.WantText(t, v.body, "eth0, !eth1", "192.0.2.1")
	for _, test := range []struct {
		typed string
		want  []string
	}{{" eth0,wlan0  eth2,", []string{"eth0", "wlan0", "eth2"}}, {"", []string{}}} {
		s.Applied = nil
		submit(v.interfaces, test.typed)
		s.Drain()
		if diff := cmp.Diff([]admin.Change{{Interfaces: &test.want}}, s.Applied); diff != "" {
			t.Errorf("input %q (-want +got):\n%s", test.typed, diff)
		}
	}
}

// Allowing network access needs confirmation. Turning it off does not.
func TestOpenIsConfirmed(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	button := func(text string) *widget.Button { return uitest.FindButton(t, s.Canvas.Overlays().Top(), text) }

	v.open.Check.SetChecked(true)
	if s.Canvas.Overlays().Top() == nil {
		t.Fatal("no confirmation dialog")
	}
	test.Tap(button("Cancel"))
	if v.open.Check.Checked || len(s.Applied) > 0 {
		t.Error("network access was allowed after Cancel")
	}
	v.open.Check.SetChecked(true)
	test.Tap(button("Allow"))
	s.Values.Open = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
	s.Drain()
	if v.open.Note.Style.ColorName != theme.ColorNameError {
		t.Error("the warning is not red")
	}
	if len(s.Applied) != 1 || s.Applied[0].Open == nil || !*s.Applied[0].Open {
		t.Fatalf("unexpected changes: %+v", s.Applied)
	}
	v.open.Check.SetChecked(false)
	if s.Canvas.Overlays().Top() != nil {
		t.Error("turning access off asked for confirmation")
	}
	s.Drain()
	if len(s.Applied) != 2 || *s.Applied[1].Open {
		t.Errorf("unexpected changes: %+v", s.Applied)
	}
}

// The wheel scrolls the form even over a text field.
func TestWheelOverField(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	s.Frame.Resize(fyne.NewSize(800, 350))
	at := func() fyne.Position { return fyne.CurrentApp().Driver().AbsolutePositionForObject(v.name.Entry) }
	before := at()
	test.Scroll(s.Canvas, before.AddXY(20, 10), 0, -60)
	if after := at(); after.Y >= before.Y {
		t.Errorf("the wheel moved the field by %v", after.Y-before.Y)
	}
}

func TestSavedMessageEnds(t *testing.T) {
	s, v := openSettings(t, screentest.DefaultSettings)
	submit(v.name, "attic")
	s.Drain()
	v.RefreshTimes()
	uitest.WantText(t, v.status, "Saved.")
	s.Now = s.Now.Add(savedTimeout)
	v.RefreshTimes()
	uitest.WantText(t, v.status, savingHint)

	submit(v.name, "cellar")
	s.Drain()
	v.ShowTab(NetworkTab)
	uitest.WantText(t, v.status, savingHint)

	submit(v.port, "2452")
	v.ShowTab(LogTab) // before the relay answers
	s.Drain()
	uitest.WantText(t, v.status, savingHint)
}
