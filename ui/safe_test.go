package ui

import (
	"go/ast"
	"go/parser"
	"go/token"
	"image"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"
)

func TestCallbackPanics(t *testing.T) {
	s := newFixture(t)
	fault := func() { panic("out of order") }
	fails := func(string) { fault() }
	choice := newSelect([]string{"a", "b"}, fails)
	typed := widget.NewEntry()
	typed.OnChanged = guardArg(fails)
	for name, do := range map[string]func(){
		"button":    func() { test.Tap(newButton("Go", fault)) },
		"icon":      func() { test.Tap(newIconButton("Go", appIcon, fault)) },
		"check":     func() { test.Tap(newCheck("On", func(bool) { fault() })) },
		"select":    func() { choice.SetSelected("b") },
		"entry":     func() { typed.SetText("b") },
		"line":      func() { test.Tap(newClickable(newLabel("Go", colorMuted), fault)) },
		"menu":      newMenuItem("Go", fault).Action,
		"work done": func() { s.window.runner.do(fault) },
	} {
		do()
		top := s.canvas.Overlays().Top()
		if top == nil {
			t.Errorf("%s: no dialog", name)
			continue
		}
		wantText(t, top, "Something went wrong", "Internal error: out of order.", "The relay is still running.")
		test.Tap(findButton(t, top, "Close"))
	}
}

func TestRepeatedPanicShowsOneDialog(t *testing.T) {
	s := newFixture(t)
	for range 3 {
		s.window.runner.do(func() { panic("out of order") })
	}
	if n := len(s.canvas.Overlays().List()); n != 1 {
		t.Errorf("got %d dialogs, want 1", n)
	}
}

// A row that panics shows the error in its place.
func TestFaultyRow(t *testing.T) {
	newFixture(t)
	list := newRowList(&columns{list: []column{{}}}, rowHeight, faultyRows{})
	w := test.NewTempWindow(t, list)
	w.Resize(list.MinSize().AddWidthHeight(800, 200))
	wantText(t, list, "Internal error: out of order.")
}

// A raster that panics stays blank.
func TestFaultyDrawing(t *testing.T) {
	d := newRasterRenderer(fyne.NewSize(4, 2), func(int, int) image.Image { panic("out of order") })
	if got := d.Objects()[0].(*canvas.Raster).Generator(4, 2).Bounds(); got != image.Rect(0, 0, 4, 2) {
		t.Errorf("bounds = %v, want 4x2", got)
	}
}

type faultyRows struct{}

func (faultyRows) count() int       { return 3 }
func (faultyRows) row(int) rowState { panic("out of order") }
func (faultyRows) selectedRow() int { return -1 }
func (faultyRows) selectRow(int)    {}

// Every callback passed to Fyne goes through Guard or GuardArg. The linter checks the
// constructors.
func TestCallbacksAreGuarded(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	set := token.NewFileSet()
	guarded := func(e ast.Expr) bool {
		call, ok := e.(*ast.CallExpr)
		if !ok {
			return false
		}
		f, ok := call.Fun.(*ast.Ident)
		return ok && (f.Name == "safe" || f.Name == "safely")
	}
	setters := []string{"AddListener", "AddShortcut", "NewCustomConfirm", "SetCloseIntercept", "SetOnClosed", "SetOnTypedKey", "SetOnTypedRune"}
	check := func(at ast.Node, name string, key ...ast.Expr) {
		if !slices.ContainsFunc(key, guarded) {
			t.Errorf("%s: callback for %s is not guarded", set.Position(at.Pos()), name)
		}
	}
	seen := 0
	for _, name := range files {
		if name == "safe.go" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(set, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				for i, left := range n.Lhs {
					if field, ok := left.(*ast.SelectorExpr); ok && isCallback(field.Sel.Name) {
						seen++
						check(n, field.Sel.Name, n.Rhs[i])
					}
				}
			case *ast.KeyValueExpr:
				if key, ok := n.Key.(*ast.Ident); ok && isCallback(key.Name) {
					seen++
					check(n, key.Name, n.Value)
				}
			case *ast.CallExpr:
				if f, ok := n.Fun.(*ast.SelectorExpr); ok && slices.Contains(setters, f.Sel.Name) {
					seen++
					check(n, f.Sel.Name, n.Args...)
				}
			}
			return true
		})
	}
	if seen == 0 {
		t.Error("found no callbacks")
	}
}

// isCallback reports whether name has the form of a Fyne callback field.
func isCallback(name string) bool {
	after, on := strings.CutPrefix(name, "On")
	return on && after != "" && 'A' <= after[0] && after[0] <= 'Z'
}
