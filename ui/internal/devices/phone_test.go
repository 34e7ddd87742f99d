package devices

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// phoneFixture is the Devices screen of a computer that serves phones.
type phoneFixture struct {
	*screentest.Fixture[*Screen]
	t    *testing.T
	fake *screentest.FakePhones
}

func openPhones(t *testing.T, phones ...computer.Phone) phoneFixture {
	h := screentest.New(t)
	fake := h.ServePhones("/Photos", "/Notes")
	fake.Added = phones

	s := phoneFixture{screentest.Open(h, New(h.Env, h.Frame)), t, fake}
	s.Reload()
	return s
}

func annasPhone() computer.Phone {
	return computer.Phone{Name: "Anna", Dirs: []string{"/Photos"}, HTTP: true}
}

// choose taps controls of the open dialog or menu.
func (s phoneFixture) choose(labels ...string) {
	s.t.Helper()
	for _, label := range labels {
		targets := slices.DeleteFunc(uitest.FindAll[fyne.Tappable](s.Dialog()), func(target fyne.Tappable) bool {
			return uitest.VisibleText(target.(fyne.CanvasObject)) != label
		})
		if len(targets) == 0 {
			s.t.Fatalf("cannot tap %q in:\n%s", label, uitest.VisibleText(s.Dialog()))
		}
		test.Tap(targets[0])
	}
}

// step runs one piece of background work. Drain would wait for as long as a code is valid.
func (s phoneFixture) step() {
	work := s.Queue[0]
	s.Queue = s.Queue[1:]
	work()
}

// addAnna fills the form for a new phone, and shows its code.
func (s phoneFixture) addAnna(choices ...string) {
	s.t.Helper()
	uitest.TapText(s.t, s.View.content, addPhoneLabel)
	test.Type(s.Canvas.Focused(), " Anna ")
	s.choose(choices...)
	s.choose("Save and show code")
	s.step()
}

func (s phoneFixture) wantRequests(want ...computer.PhoneRequest) {
	s.t.Helper()
	var got []computer.PhoneRequest
	for _, p := range s.fake.Added {
		got = append(got, p.PhoneRequest)
	}
	if !reflect.DeepEqual(got, want) {
		s.t.Errorf("got the phones %+v, want %+v", got, want)
	}
}

func TestAddPhone(t *testing.T) {
	s := openPhones(t)
	s.addAnna("/Notes", "Read-only", plainLabel, encryptedLabel)
	s.wantRequests(computer.PhoneRequest{Name: "Anna", Dirs: []string{"/Notes"}, ReadOnly: true})
	uitest.WantText(t, s.Dialog(), "scan the code", "certificate", "Valid once")
	uitest.WantNoText(t, s.Dialog(), computer.PlainHTTPWarning)
	uitest.WantNoText(t, s.Dialog(), "Copy command")

	s.fake.Added[0].Problem = "port 2452 is in use"
	s.step()
	uitest.WantText(t, s.Dialog(), "scan the code", "Port 2452 is in use.")

	s.fake.Added[0].CodeUnused = false
	s.step()
	uitest.WantText(t, s.Dialog(), "“Anna” is connected")

	s.TapDialog("Close")
	s.Reload()
	uitest.WantText(t, s.View.content, "Anna Notes · read-only", "https://192.0.2.20:2452 · Last request: never", "Port 2452 is in use.")
}

func TestPhoneCodeShowsFirewallCommand(t *testing.T) {
	s := openPhones(t)
	s.fake.Code.FirewallTodo = "Open the ports."
	s.fake.Code.FirewallCommand = "sudo ufw allow 2452/tcp"
	s.addAnna("/Photos", encryptedLabel)
	uitest.WantText(t, s.Dialog(), "scan the code", "Open the ports.", "sudo ufw allow 2452/tcp")

	s.choose("Copy command")
	if got := fyne.CurrentApp().Clipboard().Content(); got != s.fake.Code.FirewallCommand {
		t.Errorf("copied %q", got)
	}
}

func TestPhoneFormNamesWhatIsMissing(t *testing.T) {
	s := openPhones(t, annasPhone())
	uitest.TapText(t, s.View.content, addPhoneLabel)
	uitest.WantText(t, s.Dialog(), computer.PlainHTTPWarning)
	want := func(name, message string) {
		t.Helper()
		s.Canvas.Focus(uitest.FindAll[*widgets.Entry](s.Dialog())[0])
		s.Submit(name)
		uitest.WantText(t, s.Dialog(), message)
	}

	want(" ", "Enter a name")
	want("Ben", "Choose at least one folder")
	s.choose("/Notes")
	want("Ben", "Choose Encrypted or Plain HTTP")
	s.choose(plainLabel)
	want("anna", "“anna” exists")
	s.fake.Err = errors.New("the disk is full")
	want("Ben", "The disk is full")
	s.wantRequests(annasPhone().PhoneRequest)
}

func TestPhoneCodeExpires(t *testing.T) {
	s := openPhones(t)
	s.addAnna("/Photos", encryptedLabel, plainLabel)
	uitest.WantText(t, s.Dialog(), computer.PlainHTTPWarning)

	s.Now = s.fake.Code.Expires
	s.step()
	uitest.WantText(t, s.Dialog(), "The code has expired")

	s.fake.Code = computer.PhoneCode{URL: "http://192.0.2.20:2452/#second", Expires: s.Now.Add(time.Minute)}
	s.choose("New code…", "Save and show code")
	s.step()
	s.choose("Copy link")
	if got := fyne.CurrentApp().Clipboard().Content(); got != s.fake.Code.URL {
		t.Errorf("copied %q", got)
	}
	s.wantRequests(annasPhone().PhoneRequest)

	s.fake.Added = nil
	s.step()
	uitest.WantText(t, s.Dialog(), "“Anna” has been revoked")
}

func TestClosedCodeLeavesNextDialogAlone(t *testing.T) {
	s := openPhones(t)
	s.addAnna("/Photos", plainLabel)
	s.choose("Close")

	uitest.TapText(t, s.View.content, addPhoneLabel)
	s.Drain() // it ends only if the code is no longer watched
	uitest.WantText(t, s.Dialog(), "Save and show code")
}

func TestChangePhone(t *testing.T) {
	s := openPhones(t, annasPhone())
	uitest.WantText(t, s.View.content, "Anna Photos · not encrypted")
	uitest.TapText(t, s.View.content, "More")
	s.choose("Change or new code…")
	uitest.WantText(t, s.Dialog(), "passwords stay valid")
	s.choose("/Notes", "Save and show code")
	s.step()

	s.wantRequests(computer.PhoneRequest{Name: "Anna", Dirs: []string{"/Photos", "/Notes"}, HTTP: true})
	uitest.WantText(t, s.Dialog(), "scan the code")
}

func TestPhoneNote(t *testing.T) {
	anna := annasPhone()
	anna.Note = "A connection from 10.8.0.2 was refused."
	s := openPhones(t, anna)
	uitest.WantText(t, s.View.content, anna.Note)

	s.fake.Added[0].Note = ""
	s.Reload()
	uitest.WantNoText(t, s.View.content, "refused")
}

func TestPhonePassword(t *testing.T) {
	s := openPhones(t, annasPhone())
	uitest.TapText(t, s.View.content, "More")
	s.choose("New password for apps")
	s.Drain()

	uitest.WantText(t, s.Dialog(), "Address https://192.0.2.20:2452", "User anna", "Password secret", computer.PlainHTTPWarning)
	uitest.WantText(t, s.Dialog(), "By name https://hearth-0123abcd.local:2452", computer.LocalURLAdvice)
	if !slices.Equal(s.fake.Calls, []any{"password Anna"}) {
		t.Errorf("got the calls %v", s.fake.Calls)
	}
}

func TestRevokePhone(t *testing.T) {
	s := openPhones(t, annasPhone())
	revoke := func(answer string) {
		uitest.TapText(t, s.View.content, "Revoke…")
		s.TapDialog(answer)
	}

	revoke("Cancel")
	s.fake.Err = errors.New("the disk is full")
	revoke("Revoke phone")
	uitest.WantText(t, s.Dialog(), "Cannot revoke the phone", "The disk is full")
	s.TapDialog("Close")
	s.wantRequests(annasPhone().PhoneRequest)

	s.fake.Err = nil
	revoke("Revoke phone")
	s.wantRequests()
	uitest.WantNoText(t, s.View.content, "Anna")
}

func TestPhoneNeedsFolder(t *testing.T) {
	s := openPhones(t)
	s.fake.Folders = nil
	uitest.TapText(t, s.View.content, addPhoneLabel)
	s.TapDialog("Go to Folders")

	if !reflect.DeepEqual(s.Links, []shell.Link{{To: shell.ToSyncedFolders}}) {
		t.Errorf("got the links %v", s.Links)
	}
}

func TestAddDeviceLeadsToPhone(t *testing.T) {
	for _, shared := range []bool{false, true} {
		h := screentest.New(t)
		h.Relay.SetShared(shared)
		h.ServePhones("/Photos")
		d := NewAddDialog(h.Env, h.Frame, func() {})
		d.Update(admin.Overview{Shared: shared})
		d.Open()
		h.Drain()

		h.TapDialog(addPhoneLabel)
		if !uitest.FindAll[*widgets.Check](h.Dialog())[0].Checked {
			t.Error("the only folder is not chosen")
		}
		if _, ok := h.Canvas.Focused().(*widgets.Entry); !ok {
			t.Error("the name has no focus")
		}
	}
}
