// Typecheck reports the type errors of packages without compiling them.
//
// Usage:
//
//	typecheck GOOS [build flags] packages
//
// A cross-build or "go vet" compiles every dependency for the other system, which takes minutes.
// Typecheck reads only their declarations. It checks the build without cgo.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: typecheck GOOS [build flags] packages")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// listedPackage is a package as "go list" prints it.
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	Module          struct{ Main bool }
}

// run checks the packages that args select. It returns all their errors.
func run(goos string, args []string) error {
	const fields = "-json=ImportPath,Dir,GoFiles,ImportMap,Module"
	list := exec.CommandContext(context.Background(), "go", slices.Concat([]string{"list", "-deps", fields}, args)...) //nolint:gosec // the user's own arguments
	list.Env = append(os.Environ(), "GOOS="+goos, "GOARCH=amd64", "CGO_ENABLED=0")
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
}

// check adds the type errors of p to c.found. It returns syntax errors.
func (c *checker) check(p listedPackage) error {
	if strings.HasSuffix(p.ImportPath, ".test") { // the generated main package of a test
		return nil
	}

	var files []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(c.files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		files = append(files, file)
	}

	config := types.Config{
		Importer:         importer{checked: c.checked, renamed: p.ImportMap},
		Sizes:            types.SizesFor("gc", "amd64"),
		IgnoreFuncBodies: !p.Module.Main,
		Error:            func(err error) { c.found = append(c.found, err) },
	}
	path, _, _ := strings.Cut(p.ImportPath, " ") // a test's variant is "p [p.test]"

	c.checked[p.ImportPath], _ = config.Check(path, c.files, files, nil) // config.Error has seen the error
	return nil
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
