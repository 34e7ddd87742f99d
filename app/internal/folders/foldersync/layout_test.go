package foldersync

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

// layers lists the prefixes of the engine's files, from the bottom up. The other files, such as
// those of the history, belong to none.
var layers = [][]string{
	{ // log and disk
		"entry", "record", "vector", "descent", "chunk", "cache", "filestate", "index", "replica", "packer", "filler", "connection",
		"tree", "local", "stamp", "names", "placeholder", "sys_", "walker", "ignore", "library", "backupfolder", "scratch", "privacy", "rights", "chmods", "space", "temps", "disk",
	},
	{"queue", "task", "progress"},
	{"transfer", "job", "uploader", "downloader"},
	{"round", "scanner", "scheduler", "merger", "batch", "renames", "removals", "lineage", "owndeletions", "dirdates", "closings", "formerrules", "unsent"},
	{"pass", "folder"},
}

func layerOf(file string) int {
	for i, prefixes := range layers {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(file, prefix) }) {
			return i
		}
	}
	return -1
}

// TestLayout holds the rules of doc.go.
func TestLayout(t *testing.T) {
	dir, err := build.ImportDir(".", 0)
	if err != nil || len(dir.GoFiles) == 0 {
		needtest.Missing(t, "needs the source")
	}

	fset := token.NewFileSet()
	var files []*ast.File
	for _, name := range dir.GoFiles {
		file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		check(t, err)
		files = append(files, file)
	}

	// The imports stay unresolved, which does not matter for the package's own names.
	info := &types.Info{Uses: make(map[*ast.Ident]types.Object), Defs: make(map[*ast.Ident]types.Object)}
	pkg, _ := (&types.Config{Error: func(error) {}}).Check("foldersync", fset, files, info)
	fileOf := func(pos token.Pos) string { return fset.Position(pos).Filename }

	for use, object := range info.Uses {
		layer := layerOf(fileOf(use.Pos()))
		if object.Pkg() == pkg && layer >= 0 && layerOf(fileOf(object.Pos())) > layer {
			t.Errorf("%s uses %s from %s, which is above it", fset.Position(use.Pos()), use.Name, fileOf(object.Pos()))
		}
	}

	for _, name := range pkg.Scope().Names() {
		named, ok := pkg.Scope().Lookup(name).Type().(*types.Named)
		if !ok || named.Obj().Name() != name {
			continue
		}

		for method := range named.Methods() {
			file := fileOf(method.Pos())
			if file != fileOf(named.Obj().Pos()) && !strings.HasPrefix(file, strings.ToLower(name)) {
				t.Errorf("%s holds the method %s.%s", file, name, method.Name())
			}
		}
	}

	for def, object := range info.Defs {
		if field, ok := object.(*types.Var); ok && field.Embedded() && !slices.Contains(embeddable, def.Name) {
			t.Errorf("%s embeds %s", fset.Position(def.Pos()), def.Name)
		}
	}

	queueFields := slices.Collect(pkg.Scope().Lookup("queue").Type().Underlying().(*types.Struct).Fields())
	for _, file := range files {
		for node := range ast.Preorder(file) {
			for _, target := range writtenBy(node) {
				field, _ := info.Uses[fieldName(target)].(*types.Var)
				if slices.Contains(queueFields, field) && fileOf(node.Pos()) != "queue.go" {
					t.Errorf("%s writes queue.%s", fset.Position(node.Pos()), field.Name())
				}
			}
		}
	}
}

// writtenBy returns the expressions that a statement or a call changes.
func writtenBy(node ast.Node) []ast.Expr {
	switch n := node.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.CallExpr:
		if slices.Contains([]string{"clear", "delete", "maps.Copy", "maps.DeleteFunc"}, types.ExprString(n.Fun)) {
			return n.Args[:1]
		}
	}
	return nil
}

// fieldName returns the f of x.f or x.f[i], or nil.
func fieldName(expr ast.Expr) *ast.Ident {
	switch e := expr.(type) {
	case *ast.IndexExpr:
		return fieldName(e.X)
	case *ast.SelectorExpr:
		return e.Sel
	}
	return nil
}

// embeddable lists the plain values that a type may extend.
var embeddable = []string{"record", "location", "rights", "CleanupEffect", "WrappedFolder"}
