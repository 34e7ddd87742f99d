//go:build !ci

package platform

import (
	"sync"

	"fyne.io/fyne/v2"
	"github.com/go-gl/glfw/v3.4/glfw"

	"hearth/ui/internal/widgets"
)

// HandleDialogKeys passes Enter and Esc to [widgets.HandleDialogKey], but not while they
// repeat. It also scrolls for the page keys, and to a control that a key has focused. Fyne drops
// these keys and has no window-wide hook for keys or the focus.
func HandleDialogKeys(w fyne.Window) {
	native, ok := w.(interface{ RunWithContext(f func()) })
	if !ok {
		return
	}
	// The native window exists once it has had the focus.
	fyne.CurrentApp().Lifecycle().SetOnEnteredForeground(sync.OnceFunc(func() {
		native.RunWithContext(func() {
			var next glfw.KeyCallback
			next = glfw.GetCurrentContext().SetKeyCallback(func(view *glfw.Window, key glfw.Key, scancode int, action glfw.Action, mods glfw.ModifierKey) {
				c := w.Canvas()
				focused := c.Focused()

				handled := action == glfw.Press && handleKey(c, key)
				if !handled && action != glfw.Release && mods == 0 {
					handled = handlePageKey(c, key)
				}
				if !handled {
					next(view, key, scancode, action, mods)
				}

				if c.Focused() != focused {
					widgets.GuardArg(widgets.RevealFocus)(c)
				}
			})
		})
	}))
}

func handleKey(c fyne.Canvas, key glfw.Key) bool {
	switch key {
	case glfw.KeyEnter, glfw.KeyKPEnter:
		return widgets.HandleDialogKey(c, fyne.KeyReturn)
	case glfw.KeyEscape:
		return widgets.HandleDialogKey(c, fyne.KeyEscape)
	default:
		return false
	}
}

var pageKeys = map[glfw.Key]fyne.KeyName{
	glfw.KeyPageUp:   fyne.KeyPageUp,
	glfw.KeyPageDown: fyne.KeyPageDown,
	glfw.KeyHome:     fyne.KeyHome,
	glfw.KeyEnd:      fyne.KeyEnd,
}

func handlePageKey(c fyne.Canvas, key glfw.Key) (handled bool) {
	if name, ok := pageKeys[key]; ok {
		widgets.Guard(func() { handled = widgets.ScrollByKey(c, name) })()
	}
	return handled
}

// IsMaximized reports whether w is maximized.
func IsMaximized(w fyne.Window) (maximized bool) {
	withView(w, func(view *glfw.Window) { maximized = view.GetAttrib(glfw.Maximized) == glfw.True })
	return maximized
}

// Maximize maximizes w.
func Maximize(w fyne.Window) { withView(w, func(view *glfw.Window) { view.Maximize() }) }

// views holds the native windows, which Fyne reveals only as the current OpenGL context. If that context is
// made current between two frames, Mesa's software renderer misses the next change of the size. UI thread only.
var views = make(map[fyne.Window]*glfw.Window)

// withView calls f with the native window, unless w has none yet. w must not be closed.
func withView(w fyne.Window, f func(*glfw.Window)) {
	if native, ok := w.(interface{ RunWithContext(f func()) }); ok && views[w] == nil {
		native.RunWithContext(func() { views[w] = glfw.GetCurrentContext() })
	}
	if view := views[w]; view != nil {
		f(view)
	}
}
