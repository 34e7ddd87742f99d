package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"html"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/manual"
)

// contents is the source of the manual's first page.
const contents = "docs/README.md"

//go:embed hearth.css
var stylesheet []byte

// frame takes the title, the stylesheet's URL, the sidebar and the body.
const frame = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>%s · Hearth</title>
<link rel="stylesheet" href="%s">
<nav>
%s</nav>
<main>
%s</main>
</html>
`

// site is a manual that is being written. It has the repository's layout, so that commands that
// name docs/examples also work in the manual's folder.
type site struct {
	repository fs.FS
	version    string
	dir        string
	groups     []group
	sources    []string // the paths in the repository that pages have linked to so far
}

// generate writes the contents page to dir, with everything that its links reach.
func generate(repository fs.FS, version, dir string) error {
	groups, err := readGroups(repository)
	if err != nil {
		return err
	}

	s := &site{repository: repository, version: version, dir: dir, groups: groups, sources: []string{contents}}
	for i := 0; i < len(s.sources); i++ { //nolint:intrange // A page adds sources.
		source := s.sources[i]

		var err error
		switch {
		case isPicture(source):
			err = s.copyFile(source)
		case isMarkdown(source):
			err = s.writeMarkdown(source)
		default:
			err = s.writeListing(source)
		}
		if err != nil {
			return err
		}
	}
	return s.writeFile(manual.Stylesheet, stylesheet, 0o644)
}

func isMarkdown(source string) bool { return path.Ext(source) == ".md" }

func isPicture(source string) bool {
	return slices.Contains([]string{".png", ".jpg", ".svg"}, path.Ext(source))
}

func inDocs(source string) bool { return strings.HasPrefix(source, "docs/") }

// isIncluded reports whether a path belongs in the manual. The program's source does not.
func isIncluded(source string) bool {
	isText := isMarkdown(source) || source == "LICENSE"
	return isText || inDocs(source) || strings.Contains(source, "/example")
}

// outputPath returns the file in the manual that shows a source.
func outputPath(source string) string {
	switch {
	case source == contents:
		return manual.Index
	case isPicture(source):
		return source
	default:
		return strings.TrimSuffix(source, ".md") + ".html"
	}
}

// relativeURL returns the URL of a file in the manual, for use on the page of source.
func relativeURL(source, file string) string {
	return strings.Repeat("../", strings.Count(outputPath(source), "/")) + file
}

// include adds target to the manual, and returns its URL for the page of source.
func (s *site) include(source, target string) string {
	if !slices.Contains(s.sources, target) {
		s.sources = append(s.sources, target)
	}
	return relativeURL(source, outputPath(target))
}

// writeListing shows a file, or the files of a directory, on a page, because browsers download
// scripts instead of showing them. It also copies the files in docs, which run without a clone.
func (s *site) writeListing(source string) error {
	var body bytes.Buffer
	err := fs.WalkDir(s.repository, source, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(s.repository, name)
		if err != nil {
			return err
		}

		fmt.Fprintf(&body, "<h2>%s</h2>\n<pre><code>%s</code></pre>\n", html.EscapeString(name), html.EscapeString(string(text)))
		if !inDocs(name) {
			return nil
		}
		return s.copyFile(name)
	})
	if err != nil {
		return err
	}
	return s.writePage(source, path.Base(source), nil, body.Bytes())
}

func (s *site) writePage(source, title string, headings []entry, body []byte) error {
	style := relativeURL(source, manual.Stylesheet)
	page := fmt.Appendf(nil, frame, html.EscapeString(title), style, s.sidebar(source, headings), body)
	return s.writeFile(outputPath(source), page, 0o644)
}

func (s *site) copyFile(name string) error {
	data, err := fs.ReadFile(s.repository, name)
	if err != nil {
		return err
	}

	if bytes.HasPrefix(data, []byte("#!")) {
		return s.writeFile(name, data, 0o755)
	}
	return s.writeFile(name, data, 0o644)
}

func (s *site) writeFile(name string, data []byte, mode fs.FileMode) error {
	target := filepath.Join(s.dir, name)
	err := os.MkdirAll(filepath.Dir(target), 0o755) //nolint:gosec // Every user may read the manual.
	if err != nil {
		return err
	}
	return os.WriteFile(target, data, mode)
}
