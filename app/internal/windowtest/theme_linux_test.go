package windowtest

import (
	"image"
	"image/color"
	"testing"

	"github.com/godbus/dbus/v5"

	"hearth/app/internal/apptest"
)

// startPortal serves a settings portal with a color scheme until the test ends.
func startPortal(t *testing.T, bus string, scheme uint32) {
	t.Helper()
	conn, err := dbus.Connect(bus)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })

	read := func(_, _ string) (dbus.Variant, *dbus.Error) { return dbus.MakeVariant(scheme), nil }
	err = conn.ExportMethodTable(map[string]any{"ReadOne": read}, "/org/freedesktop/portal/desktop", "org.freedesktop.portal.Settings")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := conn.RequestName("org.freedesktop.portal.Desktop", 0); err != nil {
		t.Fatal(err)
	}
}

// countPixels counts the pixels of one color.
func countPixels(shot image.Image, want color.RGBA) (n int) {
	for y := range shot.Bounds().Dy() {
		for x := range shot.Bounds().Dx() {
			if color.RGBAModel.Convert(shot.At(x, y)) == want {
				n++
			}
		}
	}
	return n
}

// The portal answers while the welcome replaces the screens. They must have its theme all the same.
func TestFirstStartHasDesktopsTheme(t *testing.T) {
	needTools(t, "tesseract", "convert")
	type colors struct{ card, text color.RGBA }
	light := colors{color.RGBA{0xFF, 0xFF, 0xFF, 0xFF}, color.RGBA{0x26, 0x22, 0x1D, 0xFF}}
	dark := colors{color.RGBA{0x24, 0x21, 0x1E, 0xFF}, color.RGBA{0xEC, 0xE6, 0xDF, 0xFF}}

	for _, test := range []struct {
		name        string
		scheme      uint32 // 0 for no portal
		want, other colors
	}{{"light", 2, light, dark}, {"dark", 1, dark, light}, {"no portal", 0, dark, light}} {
		t.Run(test.name, func(t *testing.T) {
			p := newGUISession(t, `{"port": 0}`)
			if test.scheme != 0 {
				startPortal(t, p.bus, test.scheme)
			}
			c := p.command(t)
			c.Env = append(c.Env, "FYNE_THEME=")
			startProcess(t, c)

			p.desktop.findText(t, "Welcome to Hearth")
			apptest.Eventually(t, "the welcome has the theme", func() bool {
				return countPixels(p.desktop.screenshot(t), test.want.card) > screenWidth*screenHeight/10
			})
			p.desktop.press(t, "ctrl+1")
			p.desktop.findText(t, "Last backup")
			if n := countPixels(p.desktop.screenshot(t), test.other.text); n > 0 {
				t.Errorf("%d pixels have the text color of the other theme", n)
			}
		})
	}
}
