package ui

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// browserApp records the URL that the window opens.
type browserApp struct {
	fyne.App
	opened string
	err    error
}

func (a *browserApp) OpenURL(u *url.URL) error {
	a.opened = u.String()
	return a.err
}

func TestHelpOpensManual(t *testing.T) {
	s := openWindow(t, screentest.New(t), Options{})
	app := &browserApp{App: fyne.CurrentApp()}
	fyne.SetCurrentApp(app)
	defer fyne.SetCurrentApp(app.App)

	s.window.showHelp()
	s.TapDialog("Open manual")
	uitest.WantText(t, s.Dialog(), "not installed")
	s.TapDialog("Close")

	s.window.openManual("/my apps/index.html")
	if !strings.HasSuffix(app.opened, "/my%20apps/index.html") || s.Dialog() != nil {
		t.Errorf("opened %q, with the dialog %v", app.opened, s.Dialog())
	}

	app.err = errors.New("no browser")
	s.window.openManual("/apps/index.html")
	uitest.WantText(t, s.Dialog(), "/apps/index.html")
}
