package ui

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
)

// A panic in a layout or renderer is reported once and leaves other widgets working.
func TestDrawPanics(t *testing.T) {
	for name, faulty := range map[string]func() fyne.CanvasObject{
		"layout": func() fyne.CanvasObject { return newContainer(faultyLayout{}, newLabel("faulty", colorMuted)) },
		"widget": func() fyne.CanvasObject {
			w := newLabel("faulty", colorMuted)
			guardRenderer(faultyRenderer{w.CreateRenderer()}).Refresh()
			return w
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t)
			s.frame.SetContent(vBox(0, faulty(), newLabel("sound", colorMuted)))
			top := s.canvas.Overlays().Top()
			if top == nil {
				t.Fatal("no dialog")
			}
			wantText(t, top, "Something went wrong", "Internal error: out of order.", "The relay is still running.")
			test.Tap(findButton(t, top, "Close"))
			s.frame.SetContent(vBox(0, faulty(), newLabel("sound", colorMuted)))
			if s.canvas.Overlays().Top() != nil {
				t.Error("the panic was reported twice")
			}
			wantText(t, s.frame.Content(), "sound")
		})
	}
}

type faultyLayout struct{}

func (faultyLayout) MinSize([]fyne.CanvasObject) fyne.Size { panic("out of order") }
func (faultyLayout) Layout([]fyne.CanvasObject, fyne.Size) { panic("out of order") }

type faultyRenderer struct{ fyne.WidgetRenderer }

func (faultyRenderer) Refresh() { panic("out of order") }

// Every custom renderer recovers from panics. The linter checks the layouts.
func TestRenderersAreGuarded(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	set, seen := token.NewFileSet(), 0
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(set, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok || f.Name.Name != "CreateRenderer" {
				continue
			}
			seen++
			safeRenderer := false
			ast.Inspect(f, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.Ident:
					safeRenderer = safeRenderer || n.Name == "steadied" || n.Name == "newDrawing"
				case *ast.SelectorExpr: // Fyne's renderer only delegates
					safeRenderer = safeRenderer || n.Sel.Name == "NewSimpleRenderer"
				}
				return true
			})
			if !safeRenderer {
				t.Errorf("%s: renderer is not guarded", set.Position(f.Pos()))
			}
		}
	}
	if seen == 0 {
		t.Error("found no renderers")
	}
}
