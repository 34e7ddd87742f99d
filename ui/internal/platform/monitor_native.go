//go:build !ci

package platform

import (
	"image"
	"math"
	"runtime"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"github.com/go-gl/glfw/v3.4/glfw"
)

// Monitors returns the active monitors, the primary one first. A laptop with a closed lid has none.
func Monitors() (monitors []Monitor) {
	isX11 := glfw.GetPlatform() == glfw.PlatformX11
	for _, native := range glfw.GetMonitors() {
		mode := native.GetVideoMode()
		if mode == nil { // it has just been disconnected
			continue
		}

		m := Monitor{Scale: 1} // on macOS and Wayland, the compositor scales the window
		contentScale, _ := native.GetContentScale()
		if runtime.GOOS == "windows" {
			m.Scale = contentScale
		}

		if isX11 { // GetWorkarea would crash if the monitor has been switched off meanwhile
			m.WorkArea = image.Rect(0, 0, mode.Width, mode.Height).Add(image.Pt(native.GetPos()))
			m.Scale = physicalScale(native, mode.Width)
			m.Desktop = contentScale
		} else {
			x, y, width, height := native.GetWorkarea()
			m.WorkArea = image.Rect(x, y, x+width, y+height)
		}
		if !m.WorkArea.Empty() {
			monitors = append(monitors, m)
		}
	}

	if isX11 {
		return withoutPanels(monitors, sharedWorkArea())
	}
	return monitors
}

// Watch calls changed through do whenever the visible w has come to rest after a move, a resize or a change
// of the monitors. GLFW does not report a new resolution, but that moves or exposes the window.
//
// Watch also repaints w after a resize. Fyne paints before the window manager has applied the size, and not again.
func Watch(w fyne.Window, do func(func()), changed func()) {
	const restDelay, repaintDelay = 500 * time.Millisecond, 100 * time.Millisecond

	newTimer := func(f func()) *time.Timer {
		return time.AfterFunc(math.MaxInt64, func() { do(f) })
	}

	withView(w, func(view *glfw.Window) {
		repaint := newTimer(func() { w.Canvas().Refresh(w.Content()) })
		rest := newTimer(func() {
			if view.GetAttrib(glfw.Visible) == glfw.True {
				changed()
			}
		})
		glfw.SetMonitorCallback(func(*glfw.Monitor, glfw.PeripheralEvent) { rest.Reset(restDelay) })

		var resized glfw.SizeCallback
		resized = view.SetSizeCallback(func(view *glfw.Window, width, height int) {
			resized(view, width, height)
			repaint.Reset(repaintDelay)
			rest.Reset(restDelay)
		})

		var moved glfw.PosCallback
		moved = view.SetPosCallback(func(view *glfw.Window, x, y int) {
			moved(view, x, y)
			rest.Reset(restDelay)
		})

		var exposed glfw.RefreshCallback
		exposed = view.SetRefreshCallback(func(view *glfw.Window) {
			exposed(view)
			rest.Reset(restDelay)
		})
	})
}

// physicalScale returns the scale that Fyne derives from a monitor's pixel density on X11.
func physicalScale(m *glfw.Monitor, pixels int) float32 {
	const normalDPI, maxDPI, millimetersPerInch = 120, 1000, 25.4

	width, height := m.GetPhysicalSize()
	dpi := float32(pixels) * millimetersPerInch / float32(width)
	isSteamDeck := runtime.GOOS == "linux" && width == 60 && height == 60
	if dpi > maxDPI || isSteamDeck || ignoresDensity() {
		return 1
	}
	return max(dpi/normalDPI, 1)
}

// ignoresDensity reports whether the user has told Fyne to ignore the monitor's pixel density.
func ignoresDensity() bool {
	value := strings.ToLower(userVariables[densityVariable])
	return value == "1" || value == "t" || value == "true"
}

// PlacementOf reports where w is, unless it is minimized or has never been shown.
func PlacementOf(w fyne.Window) (p Placement, ok bool) {
	withView(w, func(view *glfw.Window) {
		// For a minimized window, GLFW asks the window manager for the frame. Its answer would wake the render loop.
		if view.GetAttrib(glfw.Iconified) == glfw.True {
			return
		}

		x, y := view.GetPos()
		width, height := view.GetSize()
		left, top, right, bottom := view.GetFrameSize()
		p = Placement{
			Content:   image.Rect(x, y, x+width, y+height),
			Frame:     image.Rect(x-left, y-top, x+width+right, y+height+bottom),
			Maximized: view.GetAttrib(glfw.Maximized) == glfw.True,
		}
		ok = true
	})
	return p, ok
}
