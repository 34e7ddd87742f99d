// Package uitest provides test helpers that inspect and operate rendered widgets.
package uitest

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// sharedApp serves all tests of a package, because a new app parses every font again.
var sharedApp = sync.OnceValue(test.NewApp)

// UseApp starts the Fyne test app if necessary and resets its theme and clipboard.
func UseApp() {
	app := sharedApp()
	if app.Settings().Theme() != (style.Theme{}) {
		app.Settings().SetTheme(style.Theme{})
	}
	app.Clipboard().SetContent("")
}

// NewWindow returns an empty window of the test app.
func NewWindow(t testing.TB) fyne.Window {
	UseApp()
	w := test.NewTempWindow(t, canvas.NewRectangle(nil))
	w.SetPadded(false)
	w.Resize(fyne.NewSize(1180, 760))
	return w
}

// VisibleText returns the rendered text of o, one line per text object.
func VisibleText(o fyne.CanvasObject) string {
	var lines []string
	visitAll(o, o.Size().Max(o.MinSize()), func(o fyne.CanvasObject) {
		if text, ok := o.(*canvas.Text); ok && text.Text != "" {
			lines = append(lines, text.Text)
		}
	})
	return strings.Join(lines, "\n")
}

// visitAll is like test.LaidOutObjects but skips hidden objects.
func visitAll(o fyne.CanvasObject, size fyne.Size, visit func(fyne.CanvasObject)) {
	if !o.Visible() {
		return
	}
	visit(o)
	var inside []fyne.CanvasObject
	switch o := o.(type) {
	case *fyne.Container:
		if o.Layout != nil {
			o.Layout.Layout(o.Objects, size)
		}
		inside = o.Objects
	case fyne.Widget:
		r := test.WidgetRenderer(o)
		r.Layout(size)
		inside = r.Objects()
	}
	for _, o := range inside {
		visitAll(o, o.Size(), visit)
	}
}

// WantText checks that o displays each of the given strings.
func WantText(t *testing.T, o fyne.CanvasObject, want ...string) {
	t.Helper()
	got := VisibleText(o)
	for _, w := range want {
		if !containsWrapped(got, w) {
			t.Errorf("missing %q in:\n%s", w, got)
		}
	}
}

// WantNoText checks that o does not display unwanted.
func WantNoText(t *testing.T, o fyne.CanvasObject, unwanted string) {
	t.Helper()
	if got := VisibleText(o); containsWrapped(got, unwanted) {
		t.Errorf("unexpected %q in:\n%s", unwanted, got)
	}
}

// containsWrapped reports whether wrapped text contains part. Lines break at spaces, and
// anywhere in a temporary path, which can be wider than a line.
func containsWrapped(text, part string) bool {
	words := strings.Fields(text)
	if strings.Contains(part, os.TempDir()) {
		return strings.Contains(strings.Join(words, ""), strings.ReplaceAll(part, " ", ""))
	}
	return strings.Contains(strings.Join(words, " "), part)
}

// FindButton returns the button with a label, as embedded in a widgets.Button. It cannot
// name that type, because the tests of package widgets import this one.
func FindButton(t testing.TB, o fyne.CanvasObject, label string) *widget.Button {
	t.Helper()
	for _, o := range test.LaidOutObjects(o) {
		if a, ok := o.(fyne.Accessible); !ok || a.AccessibilityRole() != fyne.AccessibleRoleButton {
			continue
		}
		b := reflect.ValueOf(o).Elem().FieldByName("Button").Addr().Interface().(*widget.Button)
		if b.Text == label {
			return b
		}
	}
	t.Fatalf("no button %q", label)
	return nil
}

// TextLeft returns the distance from the window's left edge to the first text in o that begins with prefix.
func TextLeft(t testing.TB, o fyne.CanvasObject, prefix string) float32 {
	t.Helper()
	for _, text := range FindAll[*canvas.Text](o) {
		if strings.HasPrefix(text.Text, prefix) {
			return fyne.CurrentApp().Driver().AbsolutePositionForObject(text).X
		}
	}
	t.Fatalf("no text begins with %q in:\n%s", prefix, VisibleText(o))
	return 0
}

// FindAll returns the visible objects of type T in o, parents before their children.
func FindAll[T any](o fyne.CanvasObject) []T {
	if !o.Visible() {
		return nil
	}
	var found []T
	if match, ok := o.(T); ok {
		found = append(found, match)
	}
	var children []fyne.CanvasObject
	switch o := o.(type) {
	case *fyne.Container:
		children = o.Objects
	case fyne.Widget:
		children = test.WidgetRenderer(o).Objects()
	}
	for _, child := range children {
		found = append(found, FindAll[T](child)...)
	}
	return found
}

// TapText taps the first visible button, tab or row in o that has the given label.
func TapText(t testing.TB, o fyne.CanvasObject, label string) {
	t.Helper()
	type tappable interface {
		fyne.CanvasObject
		fyne.Tappable
	}
	for _, target := range FindAll[tappable](o) {
		if slices.ContainsFunc(FindAll[*canvas.Text](target), func(text *canvas.Text) bool { return text.Text == label }) {
			test.Tap(target)
			return
		}
	}
	t.Fatalf("cannot tap %q in:\n%s", label, VisibleText(o))
}
