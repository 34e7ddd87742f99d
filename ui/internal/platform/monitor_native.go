//go:build !ci

package platform

import (
	"image"
	"runtime"
	"strings"

	"fyne.io/fyne/v2"
	"github.com/go-gl/glfw/v3.4/glfw"
)

// Monitors returns the active monitors, the primary one first. A laptop with a closed lid has none.
func Monitors() (monitors []Monitor) {
	for _, native := range glfw.GetMonitors() {
		x, y, width, height := native.GetWorkarea()
		mode := native.GetVideoMode()
		if mode == nil || width <= 0 || height <= 0 { // it has just been disconnected
			continue
		}

		m := Monitor{WorkArea: image.Rect(x, y, x+width, y+height), Scale: 1}
		contentScale, _ := native.GetContentScale()
		switch glfw.GetPlatform() {
		case glfw.PlatformWin32:
			m.Scale = contentScale
		case glfw.PlatformX11:
			m.Scale = physicalScale(native, mode.Width)
			m.Desktop = contentScale
		default: // the compositor scales the window
		}
		monitors = append(monitors, m)
	}
	return monitors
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
