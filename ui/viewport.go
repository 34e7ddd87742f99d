package ui

import (
	"fmt"
	"image"
	"log/slog"
	"math"
	"runtime"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/platform"
)

// viewport shows the window, and keeps it within its monitor's work area at the chosen text size.
// Use it on the UI thread.
type viewport struct {
	window   fyne.Window
	do       func(func()) // runs a function on the UI thread while the app runs
	textSize int          // in percent

	probed  bool
	failure error // why the window cannot open; it lasts, because Fyne's own window for the tray has failed too
	placed  bool  // the user has seen the window

	monitor  platform.Monitor // as of the last fit
	limited  bool             // that monitor is too small for the text size
	rescaled bool             // the scale has changed since the window last came to rest
	onFit    func()
}

func newViewport(w fyne.Window) *viewport {
	return &viewport{window: w, textSize: defaultTextSize, do: func(func()) {}, onFit: func() {}}
}

// probe returns an error with advice if the window cannot open.
func (v *viewport) probe() error {
	if v.probed {
		return v.failure
	}

	v.probed = true
	if err := platform.ProbeOpenGL(); err != nil {
		v.failure = fmt.Errorf(`the window needs OpenGL 2.1, which is not available (%w). Install or update the graphics driver. Without a window, `+
			`run "hearth serve" for the relay or "hearth link" on a linked computer, and "hearth sync --all" for the folders`, err)
	}
	return v.failure
}

// startHidden prepares a start without a window. On Windows, Fyne panics if the system's theme changes while
// any of its windows has no native window.
func (v *viewport) startHidden() {
	if runtime.GOOS != "windows" {
		return
	}

	if err := v.probe(); err != nil {
		slog.Warn("the window cannot open", "error", err)
		platform.IgnoreSystemTheme()
		return
	}
	v.place()
	platform.CreateHidden(v.window)
}

// show shows the window, unless it cannot open.
func (v *viewport) show() error {
	if err := v.probe(); err != nil {
		return err
	}

	if v.placed {
		v.window.Show()
		v.followMonitor() // not fit, because the window manager may be animating the window
		return nil
	}

	v.placed = true
	v.place()
	v.window.Show()
	platform.Watch(v.window, v.do, v.followMonitor)
	v.fit()
	go v.do(v.fit) // before Fyne runs, it cannot change the scale, and the window manager may not have drawn the frame
	return nil
}

// place centers a window that is not visible yet on the primary monitor.
func (v *viewport) place() {
	monitors := platform.Monitors()
	if len(monitors) == 0 {
		return
	}

	m := monitors[0]
	scale := v.requestScale(m, m.Estimate(image.Point{}))
	pixels := toPixels(v.window.Canvas().Size(), scale)
	content := m.Fit(m.Estimate(pixels))
	if content.Size() != pixels {
		v.resize(content.Size(), scale)
	}
	v.move(content.Min)
}

// fit applies the text size, and then shrinks and moves the visible window into its monitor's work area.
// As in a browser, a new text size does not change the window's size.
func (v *viewport) fit() {
	monitors := platform.Monitors()
	p, ok := platform.PlacementOf(v.window)
	if !ok || len(monitors) == 0 {
		return
	}

	v.monitor = platform.MonitorOf(monitors, p.Frame)
	scale := v.requestScale(v.monitor, p)
	rescales := scale != v.window.Canvas().Scale()
	if rescales {
		v.rescaled = true
		settings := fyne.CurrentApp().Settings()
		settings.SetTheme(settings.Theme())
	}

	scale = v.window.Canvas().Scale()
	content := p.Content
	if !p.Maximized {
		content = v.monitor.Fit(p.AtLeast(toPixels(v.window.Content().MinSize(), scale)))
	}
	if rescales || content.Size() != p.Content.Size() {
		v.resize(content.Size(), scale)
	}
	if content.Min != p.Content.Min || rescales && !p.Maximized { // a new scale enlarges the window for a moment
		v.move(content.Min)
	}
	v.onFit()
}

// requestScale asks Fyne for the scale of the text size, or for the largest scale at which each screen fits on m.
func (v *viewport) requestScale(m platform.Monitor, p platform.Placement) float32 {
	least := v.window.Content().MinSize().Max(fyne.NewSize(minWindowWidth, minWindowHeight))
	wanted := m.WantedScale(float32(v.textSize)/100, fyne.CurrentApp().Settings().Scale())
	scale := min(wanted, m.MaxScale(p, least))
	v.limited = scale < wanted
	m.RequestScale(scale)
	return scale
}

func toPixels(size fyne.Size, scale float32) image.Point {
	return image.Pt(int(math.Ceil(float64(size.Width*scale))), int(math.Ceil(float64(size.Height*scale))))
}

// resize leaves a margin below one pixel, because Fyne rounds up.
func (v *viewport) resize(pixels image.Point, scale float32) {
	const margin = 0.01
	v.window.Resize(fyne.NewSize((float32(pixels.X)-margin)/scale, (float32(pixels.Y)-margin)/scale))
}

func (v *viewport) move(corner image.Point) {
	if w, ok := v.window.(desktop.Window); ok {
		w.RequestPosition(corner.X, corner.Y)
	}
}

// followMonitor fits the window again if its monitor has changed. The user may drag it across the edge
// between two monitors, as long as it is not too large for the new monitor.
//
// It also fits a window that a new scale has left too large. Fyne enlarges the window for that scale,
// and a late answer of the window manager can undo the size that fit has set since.
func (v *viewport) followMonitor() {
	monitors := platform.Monitors()
	p, ok := platform.PlacementOf(v.window)
	if !ok || len(monitors) == 0 {
		return
	}

	m := platform.MonitorOf(monitors, p.Frame)
	tooLarge := m.Fit(p).Size() != p.Content.Size()
	wasDragged := slices.Contains(monitors, v.monitor) && !tooLarge
	changedMonitor := m != v.monitor && !wasDragged
	if changedMonitor || v.rescaled && tooLarge {
		v.fit()
	}
	v.rescaled = v.rescaled && changedMonitor // that fit may have changed the scale again
}
