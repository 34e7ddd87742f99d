// Typecheck reports the type errors of packages without compiling them.
//
// Usage:
//
//	typecheck [-cgo] GOOS [build flags] packages
//
// A cross-build or "go vet" compiles every dependency for the other system, which takes minutes.
// Typecheck reads only their declarations. It checks the build without cgo, or with -cgo the
// build with cgo. It never reads C code, so it accepts every use of a name in package C.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

func main() {
	cgo := flag.Bool("cgo", false, "check the build with cgo")
	flag.Parse()
	if flag.NArg() < 2 {
		fmt.Fprintln(os.Stderr, "usage: typecheck [-cgo] GOOS [build flags] packages")
		os.Exit(2)
	}
	if err := run(flag.Arg(0), *cgo, flag.Args()[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// listedPackage is a package as "go list" prints it.
type listedPackage struct {
	ImportPath, Dir   string
	GoFiles, CgoFiles []string
	ImportMap         map[string]string
	Module            struct{ Main bool }
}

// run checks the packages that args select. It returns all their errors.
func run(goos string, cgo bool, args []string) error {
	const fields = "-json=ImportPath,Dir,GoFiles,CgoFiles,ImportMap,Module"
	list := exec.CommandContext(context.Background(), "go", slices.Concat([]string{"list", "-deps", fields}, args)...) //nolint:gosec // the user's own arguments
	list.Env = append(os.Environ(), "GOOS="+goos, "GOARCH=amd64", "CGO_ENABLED=0")
	if cgo {
		list.Env = append(list.Env, "CGO_ENABLED=1") // the last value counts
	}
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}

	c := checker{files: token.NewFileSet(), checked: make(map[string]*types.Package)}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return fmt.Errorf("go list: %w", err)
		}
		if err := c.check(p); err != nil {
			return err
		}
	}
	return errors.Join(c.found...)
}

// checker checks packages, each after its imports.
type checker struct {
	files   *token.FileSet
	checked map[string]*types.Package // by the import path that "go list" prints
	found   []error

	constants int // how many constants from C have a number
}

// check adds the type errors of p to c.found. It returns syntax errors.
func (c *checker) check(p listedPackage) error {
	if strings.HasSuffix(p.ImportPath, ".test") { // the generated main package of a test
		return nil
	}

	var files []*ast.File
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file, err := parser.ParseFile(c.files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		c.numberConstants(file)
		files = append(files, file)
	}

	config := types.Config{
		Importer:         importer{checked: c.checked, renamed: p.ImportMap},
		Sizes:            types.SizesFor("gc", "amd64"),
		FakeImportC:      true,
		IgnoreFuncBodies: !p.Module.Main,
		Error:            func(err error) { c.found = append(c.found, err) },
	}
	path, _, _ := strings.Cut(p.ImportPath, " ") // a test's variant is "p [p.test]"

	c.checked[p.ImportPath], _ = config.Check(path, c.files, files, nil) // config.Error has seen the error
	return nil
}

// numberConstants gives each constant of the form "Name Type = C.NAME" a value of its own. Package
// types takes all unknown values as equal: it would report duplicate map keys, and skip their elements.
func (c *checker) numberConstants(file *ast.File) {
	const first = 1000 // above the small numbers that Go code mixes with such constants

	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			spec := spec.(*ast.ValueSpec)
			for i, value := range spec.Values {
				name, ok := value.(*ast.SelectorExpr)
				if ok && spec.Type != nil && types.ExprString(name.X) == "C" {
					spec.Values[i] = &ast.BasicLit{ValuePos: value.Pos(), Kind: token.INT, Value: strconv.Itoa(first + c.constants)}
					c.constants++
				}
			}
		}
	}
}

// importer resolves the imports of one package.
type importer struct {
	checked map[string]*types.Package
	renamed map[string]string // vendored packages, and the variants for a test
}

func (i importer) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	if renamed, ok := i.renamed[path]; ok {
		path = renamed
	}
	if p := i.checked[path]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("go list did not print %s", path)
}
