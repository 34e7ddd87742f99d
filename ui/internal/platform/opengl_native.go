//go:build !ci

package platform

import (
	"errors"
	"fmt"
	"runtime"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"github.com/go-gl/glfw/v3.4/glfw"
)

// ProbeOpenGL creates an invisible window with the context that Fyne needs. Fyne itself only logs a
// failure, or exits the process. Call ProbeOpenGL on the UI thread, once Fyne has a window.
func ProbeOpenGL() (err error) {
	defer func() {
		if p := recover(); p != nil { // GLFW's binding panics for most errors
			err = fmt.Errorf("%v", p)
		}
	}()

	glfw.WindowHint(glfw.Visible, glfw.False)
	glfw.WindowHint(glfw.ContextVersionMajor, 2)
	glfw.WindowHint(glfw.ContextVersionMinor, 1)
	if isARM := runtime.GOARCH == "arm" || runtime.GOARCH == "arm64"; isARM && runtime.GOOS != "darwin" {
		glfw.WindowHint(glfw.ClientAPI, glfw.OpenGLESAPI)
		glfw.WindowHint(glfw.ContextVersionMinor, 0)
	}

	probe, err := glfw.CreateWindow(1, 1, "", nil, nil)
	if err != nil {
		return err
	}
	if probe == nil {
		return errors.New("the driver creates no context")
	}

	probe.Destroy()
	return nil
}

// CreateHidden gives w its native window. It has to show w for a moment, so it does that off the
// screen and without taking the focus.
func CreateHidden(w fyne.Window) {
	const offScreen = -20_000

	glfw.WindowHint(glfw.FocusOnShow, glfw.False)
	if native, ok := w.(desktop.Window); ok {
		native.RequestPosition(offScreen, offScreen)
	}
	w.Show()
	w.Hide()
}
