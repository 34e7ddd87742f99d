package ui

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// stoppedService does not list its keys.
type stoppedService struct{ admin.Owner }

func (stoppedService) Keys(context.Context) ([]admin.Key, error) {
	return nil, errors.New("connection refused")
}

func TestPhonesNeedNoRelay(t *testing.T) {
	for want, prepare := range map[string]func(*screentest.Harness){
		"Not an administrator": func(h *screentest.Harness) { h.Link(false) },
		"can be managed again": func(h *screentest.Harness) { h.Link(true).Current.Status = computer.LinkUnreachable },
		"Cannot list devices":  func(h *screentest.Harness) { h.Env.Owner = stoppedService{h.Env.Owner} },
	} {
		h := screentest.New(t)
		fake := h.ServePhones("/Photos")
		fake.Added = []computer.Phone{{Name: "Anna"}}
		prepare(h)

		s := openWindow(t, h, Options{})
		uitest.TapText(t, s.window.sidebar.content, devicesTitle)
		s.Reload()
		uitest.WantText(t, s.window.content, want, "Add phone…", "Anna")

		uitest.TapText(t, s.window.content, "Revoke…")
		s.TapDialog("Revoke phone")
		if len(fake.Added) > 0 {
			t.Errorf("%s: the phone is not revoked", want)
		}
	}
}

func TestPhonesFitSmallWindow(t *testing.T) {
	h := screentest.New(t)
	h.Relay.SetShared(true)
	var dirs []string
	for i := range 30 {
		dirs = append(dirs, "/"+strings.Repeat("W", 200)+strconv.Itoa(i))
	}
	request := computer.PhoneRequest{Name: strings.Repeat("W", 64), Dirs: dirs, ReadOnly: true, HTTP: true}
	h.ServePhones(dirs...).Added = []computer.Phone{{PhoneRequest: request, Problem: strings.Repeat("a long problem ", 20)}}

	s := openWindow(t, h, Options{})
	s.Frame.Resize(smallWindow)
	wantFit := func(what string, o fyne.CanvasObject) {
		t.Helper()
		if got := o.MinSize(); got.Width > smallWindow.Width || got.Height > smallWindow.Height {
			t.Errorf("%s needs %v", what, got)
		}
	}
	dialog := func() fyne.CanvasObject { return uitest.FindAll[*widget.PopUp](s.Dialog())[0].Content }

	s.window.showTitle(devicesTitle)
	s.Reload()
	s.fits("Devices")

	s.window.addDialog.Update(admin.Overview{Open: true})
	s.window.addDevice()
	s.Drain()
	wantFit("Add device", dialog())

	s.TapDialog("Add phone…")
	s.TapDialog("Save and show code") // adds an error
	wantFit("Add phone", dialog())
}

func TestAddDeviceNamesBothPaths(t *testing.T) {
	h := screentest.New(t)
	h.Relay.SetShared(true)
	h.ServePhones("/Photos")
	s := openWindow(t, h, Options{})

	s.window.addDevice()
	uitest.WantText(t, s.Dialog(), "Other computers can connect", "Add phone… Key for a local app…")

	s.window.addDialog.Update(admin.Overview{Shared: true})
	s.Drain()
	uitest.WantText(t, s.Dialog(), "On the other computer", "Add phone… Other apps…", "An administrator can browse streams and refusals")
}
