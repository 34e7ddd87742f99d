// Package manual finds the HTML manual that is installed with the program.
package manual

import (
	"os"
	"path/filepath"
)

// These files are at the top of the manual's folder.
const (
	Index      = "index.html"
	Stylesheet = "hearth.css"
)

// folders are relative to the program's folder.
var folders = []string{
	"manual",                     // a headless archive, Windows, and make run
	"../share/doc/hearth/manual", // make install and the Linux packages
	"../Resources/manual",        // the macOS bundle
}

// Find returns the path of the manual's first page, or "" if no manual is installed.
func Find() string {
	program, err := os.Executable()
	if err != nil {
		return ""
	}
	return findNear(program)
}

// FindPage is like [Find] for the page that is rendered from docs/NAME.md.
func FindPage(name string) string {
	index := Find()
	if index == "" {
		return ""
	}
	return filepath.Join(filepath.Dir(index), "docs", name+".html")
}

func findNear(program string) string {
	if target, err := filepath.EvalSymlinks(program); err == nil {
		program = target
	}

	for _, folder := range folders {
		dir := filepath.Join(filepath.Dir(program), folder)

		// Another program's manual would also have an index.
		if _, err := os.Stat(filepath.Join(dir, Stylesheet)); err == nil {
			return filepath.Join(dir, Index)
		}
	}
	return ""
}
