package main

import (
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"hearth/internal/manual"
)

const root = "../../.."

// reference matches no text, in which "<" is escaped.
var reference = regexp.MustCompile(`<\w+ [^>]*?(?:href|src)="([^"]*)"`)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readTree returns the content of each file in dir by its path.
func readTree(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := make(map[string]string)
	check(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(data)
		return err
	}))
	return files
}

// checkManual checks that dir has all pages and examples, and resolves every link, anchor and picture.
func checkManual(t *testing.T, dir string) {
	t.Helper()
	files := readTree(t, dir)
	for name := range readTree(t, root+"/docs") {
		isWanted := isMarkdown(name) || strings.HasPrefix(name, "examples/")
		if isWanted && files["docs/"+name] == "" && files[outputPath("docs/"+name)] == "" {
			t.Errorf("the manual lacks %s", name)
		}
	}

	for name, page := range files {
		if path.Ext(name) != ".html" {
			continue
		}
		if strings.Contains(page, "<!-- raw HTML omitted") {
			t.Errorf("%s has lost text in angle brackets", name)
		}

		for _, match := range reference.FindAllStringSubmatch(page, -1) {
			link, err := url.Parse(match[1])
			check(t, err)
			if link.IsAbs() && strings.HasPrefix(match[0], "<a ") {
				continue
			}

			target := page
			if link.Path != "" {
				target = files[path.Join(path.Dir(name), link.Path)]
			}
			if target == "" {
				t.Errorf("%s links to %s: no such file", name, link)
			} else if link.Fragment != "" && !strings.Contains(target, ` id="`+link.Fragment+`"`) {
				t.Errorf("%s links to %s: no such anchor", name, link)
			}
		}
	}
}

func TestManualIsComplete(t *testing.T) {
	dir := t.TempDir()
	check(t, generate(os.DirFS(root), "1.2.3", dir))
	checkManual(t, dir)
}

func TestRendering(t *testing.T) {
	repository := fstest.MapFS{
		contents:                 {Data: []byte("# A & B\n[page](design/a.md#größe-1) [*the* code](../app/main.go) [demo](examples/demo)\n## Parts\n- [A & more](design/a.md), in short")},
		"docs/design/a.md":       {Data: []byte("# Größe\n## Größe\n## [It's](../README.md) `--a_b`?\n\n<!-- replay: true -->\n| a |\n|---|\n| ![b](../b.png) |\n")},
		"docs/b.png":             {Data: []byte("picture")},
		"docs/examples/demo/run": {Data: []byte("cat <in")},
	}
	dir := t.TempDir()
	check(t, generate(repository, "1.2.3", dir))

	files := readTree(t, dir)
	for name, parts := range map[string][]string{
		manual.Index:              {"<title>A &amp; B", "1.2.3", `"docs/design/a.html#gr`, "</a> <em>the</em> code (app/main.go in the source) <a"},
		"docs/design/a.html":      {`id="größe"`, `id="größe-1"`, `id="its---a_b"><a href="../../index.html"`, `<td><img src="../../docs/b.png"`},
		"docs/b.png":              {"picture"},
		"docs/examples/demo.html": {"cat &lt;in"},
		"docs/examples/demo/run":  {"cat <in"},
	} {
		for _, want := range parts {
			if !strings.Contains(files[name], want) {
				t.Errorf("%s lacks %q:\n%s", name, want, files[name])
			}
		}
	}

	const sidebar = `<details open><summary>Parts</summary><ul>
<li><strong aria-current="page">A &amp; more</strong><ul>
<li><a href="#größe-1">Größe</a></li>`
	if page := files["docs/design/a.html"]; !strings.Contains(page, sidebar) || strings.Contains(page, "<!--") {
		t.Errorf("the page lacks its sidebar, or has a comment:\n%s", page)
	}

	delete(repository, "docs/b.png")
	err := generate(repository, "1.2.3", t.TempDir())
	if err == nil || !strings.Contains(err.Error(), "docs/b.png") {
		t.Errorf("without the picture: %v", err)
	}
}
