// Package screentest runs screens against a real relay in tests.
package screentest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/testhook"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func init() { testhook.NoVerify = "true" }

// Harness is a test window on a real relay with a manual clock. Background work is
// queued until Drain.
type Harness struct {
	*FakeHost
	Actions *ActionSettings
	Relay   *relay.Relay
	Env     *shell.Env
	Frame   fyne.Window
	Canvas  fyne.Canvas
	Now     time.Time
	Key     string       // sent with requests if set
	Queue   []func()     // pending background work
	Links   []shell.Link // navigation requests
	Reloads int          // reload requests

	T    testing.TB
	load func()
}

// owner is a real relay with stand-ins for the program around it.
type owner struct {
	admin.Service
	*FakeHost
	*ActionSettings
}

// New starts a relay and opens an empty window.
func New(t testing.TB) *Harness {
	t.Helper()
	return NewIn(t, t.TempDir())
}

// NewIn is like New for a given data folder.
func NewIn(t testing.TB, dir string) *Harness {
	t.Helper()
	o := relay.Options{Name: "shelf", Version: "1.2.3", LocalUsers: []string{"*"}} // or a Mac has a notice
	r, err := relay.Open(t.Context(), dir, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	})
	h := &Harness{FakeHost: &FakeHost{}, Actions: &ActionSettings{relay: r}, T: t, Relay: r, Now: time.Now()}
	h.Frame = uitest.NewWindow(t)
	h.Canvas = h.Frame.Canvas()
	h.Env = &shell.Env{
		Owner:             owner{Service: r.Owner(), FakeHost: h.FakeHost, ActionSettings: h.Actions},
		State:             shell.LoadState(dir),
		RunAsync:          h.runAsync,
		Now:               func() time.Time { return h.Now },
		Reload:            func() { h.Reloads++ },
		KeepRendering:     func() func() { return func() {} },
		OnSettingsChanged: func(admin.Values) {},
		Navigate:          h.Navigate,
	}
	widgets.SetErrorWindow(h.Frame)
	h.OnEscape(func() {})
	return h
}

// Show fills the window with content and sets the function that Reload calls.
func (h *Harness) Show(content fyne.CanvasObject, load func()) {
	h.load = load
	h.Frame.SetContent(content)
	h.Frame.Resize(fyne.NewSize(1180, 760))
}

// Navigate records a navigation request.
func (h *Harness) Navigate(l shell.Link) { h.Links = append(h.Links, l) }

// Fixture is a Harness that shows a single screen.
type Fixture[V shell.Screen] struct {
	*Harness
	View V
}

// Open shows a screen with the margins that it has in the main window.
func Open[V shell.Screen](h *Harness, view V) *Fixture[V] {
	const statusBar, sidebar = 69, 177
	margins := layout.NewCustomPaddedLayout(statusBar+style.Gap, style.Gap, sidebar+style.Gap, style.Gap)
	frame := container.NewStack(widgets.NewContainer(margins, view.Content()))
	if screen, ok := any(view).(shell.MainActioner); ok {
		frame.Add(container.NewVBox(widgets.ButtonRow(screen.MainAction())))
	}
	h.Show(frame, func() {
		h.Load(view)
	})
	return &Fixture[V]{Harness: h, View: view}
}

// OnEscape calls f when Esc reaches the window and cancels no dialog.
func (h *Harness) OnEscape(f func()) {
	h.Canvas.SetOnTypedKey(widgets.GuardArg(func(e *fyne.KeyEvent) {
		if e.Name == fyne.KeyEscape && !widgets.CloseTopDialog(h.Canvas) {
			f()
		}
	}))
}

func (h *Harness) runAsync(work func(context.Context) (func(), error), onError func(error)) {
	h.Queue = append(h.Queue, func() {
		show, err := widgets.RecoverValue(func() (func(), error) { return work(h.T.Context()) })
		if err != nil {
			onError(err)
			return
		}
		show()
	})
}

// Drain runs queued background work until none is left.
func (h *Harness) Drain() {
	h.T.Helper()
	for n := 0; len(h.Queue) > 0; n++ {
		if n == 1000 {
			h.T.Fatal("background work does not terminate")
		}
		work := h.Queue[0]
		h.Queue = h.Queue[1:]
		work()
	}
}

// Load loads and displays all parts of a screen, in the order of the window.
func (h *Harness) Load(view shell.Screen) {
	h.T.Helper()
	var loads []func(context.Context) (func(), error)
	if v, ok := view.(interface {
		LoadRefusals(context.Context) (func(), error)
	}); ok {
		loads = append(loads, v.LoadRefusals)
	}
	if v, ok := view.(shell.HeadLoader); ok && h.Env.Owner != nil && h.Env.Connected() {
		loads = append(loads, v.LoadHeads)
	}

	for _, load := range append(loads, view.Load) {
		show, err := load(h.T.Context())
		if err != nil {
			h.T.Fatal(err)
		}
		show()
	}
}

// Reload reloads the window's content and finishes all background work.
func (h *Harness) Reload() {
	h.T.Helper()
	h.load()
	h.Drain()
}

// WaitFor reloads until a condition holds. Rules run asynchronously.
func (h *Harness) WaitFor(what string, cond func() bool) {
	h.T.Helper()
	for end := time.Now().Add(time.Minute); !cond(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			h.T.Fatalf("timed out waiting for %s; the window shows:\n%s", what, uitest.VisibleText(h.Frame.Content()))
		}
		h.Now = time.Now()
		h.Reload()
	}
}

// SetSource replaces the source text in the open rule or schedule editor.
func (h *Harness) SetSource(text string) {
	type textField interface {
		fyne.Tabbable
		SetText(string)
	}
	uitest.FindAll[*widgets.Check](h.Frame.Content())[0].SetChecked(true) // Edit as text
	uitest.FindAll[textField](h.Frame.Content())[0].SetText(text)
	h.Drain()
}

// SaveRule creates a rule through the editor of the visible Automations screen, also if it has warnings.
func (h *Harness) SaveRule(text string) {
	h.T.Helper()
	content := h.Frame.Content()
	uitest.TapText(h.T, content, "New rule…")
	h.SetSource(text)
	uitest.TapText(h.T, content, "Save")
	h.Drain()
	if h.Dialog() != nil {
		h.TapDialog("Save anyway")
	}
	if shown := uitest.VisibleText(content); !strings.Contains(shown, "New rule…") {
		h.T.Fatalf("the editor is still open:\n%s", shown)
	}
	h.Reload()
}

// Dialog returns the topmost dialog, or nil.
func (h *Harness) Dialog() fyne.CanvasObject { return h.Canvas.Overlays().Top() }

// TapDialog taps a button of the open dialog and finishes all background work.
func (h *Harness) TapDialog(label string) {
	h.T.Helper()
	for _, b := range uitest.FindAll[*widgets.Button](h.Dialog()) {
		if b.Text == label {
			b.Tapped(nil)
			h.Drain()
			return
		}
	}
	h.T.Fatalf("no button %q in:\n%s", label, uitest.VisibleText(h.Dialog()))
}

// TapMenu taps an item of the open menu and finishes all background work.
func (h *Harness) TapMenu(label string) {
	h.T.Helper()
	var items fyne.CanvasObject = uitest.FindAll[*container.Scroll](h.Dialog())[0]
	for _, list := range uitest.FindAll[*widget.List](h.Dialog()) { // a list has only the rows in view
		for i := 0; i < list.Length() && !slices.Contains(strings.Split(uitest.VisibleText(list), "\n"), label); i++ {
			list.ScrollTo(i)
		}
		items = list
	}
	for _, item := range uitest.FindAll[menuItem](items) {
		if uitest.VisibleText(item) == label {
			test.Tap(item)
			h.Drain()
			return
		}
	}
	h.T.Fatalf("cannot tap %q in:\n%s", label, uitest.VisibleText(items))
}

// menuItem is a row of a menu, without the wrapper that a list adds.
type menuItem interface {
	fyne.CanvasObject
	fyne.Tappable
	SetSelected(selected bool)
}

// Submit replaces the text of the focused field, presses Enter and finishes all
// background work.
func (h *Harness) Submit(text string) {
	field := h.Canvas.Focused().(*widgets.Entry)
	field.SetText(text)
	field.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	h.Drain()
}
