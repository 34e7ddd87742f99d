package ui

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Every callback passed to Fyne goes through Guard or GuardArg. The linter checks the
// constructors.
func TestCallbacksAreGuarded(t *testing.T) {
	set := token.NewFileSet()
	guarded := func(e ast.Expr) bool {
		call, ok := e.(*ast.CallExpr)
		if !ok {
			return false
		}
		name := strings.TrimPrefix(types.ExprString(call.Fun), "widgets.")
		return name == "Guard" || name == "GuardArg"
	}
	setters := []string{"AddListener", "AddShortcut", "NewCustomConfirm", "SetCloseIntercept", "SetOnClosed", "SetOnTypedKey", "SetOnTypedRune"}
	check := func(at ast.Node, name string, args ...ast.Expr) {
		if !slices.ContainsFunc(args, guarded) {
			t.Errorf("%s: callback for %s is not guarded", set.Position(at.Pos()), name)
		}
	}
	seen := 0
	for _, name := range sourceFiles(t) {
		if filepath.Base(name) == "recover.go" {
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

// Every custom renderer recovers from panics. The linter checks the layouts.
func TestRenderersAreGuarded(t *testing.T) {
	set, seen := token.NewFileSet(), 0
	for _, name := range sourceFiles(t) {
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
			guarded := false
			ast.Inspect(f, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.Ident:
					guarded = guarded || n.Name == "guardRenderer" || n.Name == "newRasterRenderer"
				case *ast.SelectorExpr: // Fyne's renderer only delegates, and the focus ring guards
					guarded = guarded || n.Sel.Name == "NewSimpleRenderer" || n.Sel.Name == "WrapRenderer"
				}
				return true
			})
			if !guarded {
				t.Errorf("%s: renderer is not guarded", set.Position(f.Pos()))
			}
		}
	}
	if seen == 0 {
		t.Error("found no renderers")
	}
}

// isCallback reports whether name is a callback field of a Fyne widget.
func isCallback(name string) bool {
	return slices.Contains([]string{
		"OnActivated", "OnBranchClosed", "OnBranchOpened", "OnCancel", "OnChangeEnded", "OnChanged", "OnClosed",
		"OnCursorChanged", "OnDismiss", "OnHighlighted", "OnScrolled", "OnSelected", "OnSubmit", "OnSubmitted",
		"OnTapped", "OnUnselected",
	}, name)
}

// sourceFiles returns the non-test Go files of ui and all its subpackages.
func sourceFiles(t *testing.T) (files []string) {
	t.Helper()
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
