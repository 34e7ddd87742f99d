package widgets

import (
	"image"
	"reflect"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/style"
)

// paintedImages measures o as the driver does before it paints, and returns its images.
func paintedImages(o fyne.CanvasObject) (images []image.Image) {
	o.MinSize()
	var children []fyne.CanvasObject
	switch o := o.(type) {
	case *canvas.Image:
		return []image.Image{o.Image}
	case *fyne.Container:
		children = o.Objects
	case fyne.Widget:
		children = test.WidgetRenderer(o).Objects()
	}
	for _, child := range children {
		images = append(images, paintedImages(child)...)
	}
	return images
}

func TestIconsOffTheScreenFollowTheme(t *testing.T) {
	test.NewTempApp(t)
	icon := func() fyne.CanvasObject { return widget.NewIcon(theme.NewPrimaryThemedResource(style.BellIcon)) }
	for name, build := range map[string]func() fyne.CanvasObject{
		"icon":      icon,
		"nested":    func() fyne.CanvasObject { return container.NewStack(container.NewHBox(icon())) },
		"panel":     func() fyne.CanvasObject { return NewClickable(icon(), func() {}) },
		"drop-down": func() fyne.CanvasObject { return NewDropDown(nil, func(string) {}) },
		"button":    func() fyne.CanvasObject { return NewIconButton("", theme.MenuIcon(), func() {}) },
	} {
		laidOut := func() fyne.CanvasObject {
			box := VBox(0, build())
			box.Resize(fyne.NewSize(200, 100))
			return box
		}
		test.ApplyTheme(t, style.Theme{Variant: admin.ThemeDark})
		away := laidOut()
		dark := paintedImages(away)

		test.ApplyTheme(t, style.Theme{Variant: admin.ThemeLight})
		style.OutdateStamps(nil)
		got := paintedImages(away)
		if reflect.DeepEqual(got, dark) || !reflect.DeepEqual(got, paintedImages(laidOut())) {
			t.Errorf("%s: the icon does not have the new color", name)
		}
	}
}
