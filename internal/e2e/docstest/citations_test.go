package docstest

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// citation matches the path of a page or an example, and a heading in quotes after it.
	citation = regexp.MustCompile(`\b(docs/[\w/-]+\.(?:md|json|png|yaml|py|html))(?:(?:, | \()"([A-Z][^"\n]*)"\))?`)

	openedPage = regexp.MustCompile(`manual\.FindPage\("([^"]+)"\)`)
)

// Comments, scripts and messages name only pages and headings that exist, and the program opens only such pages.
func TestCodeCitesExistingPages(t *testing.T) {
	t.Parallel()
	pages := readPages(t)
	found := 0
	for name, text := range readSources(t) {
		for _, match := range openedPage.FindAllStringSubmatch(text, -1) {
			text += " docs/" + match[1] + ".md"
		}

		for _, match := range citation.FindAllStringSubmatch(text, -1) {
			found++
			if _, err := fs.Stat(repository, match[1]); err != nil {
				t.Errorf("%s cites %s: no such file", name, match[1])
			} else if match[2] != "" && !strings.Contains(pages[match[1]], "# "+match[2]) {
				t.Errorf("%s cites %s: no heading %q", name, match[1], match[2])
			}
		}
	}
	if found == 0 {
		t.Error("found no citation")
	}
}

// readSources returns the text of the code by its path. It omits the tests of the manual, which invent pages.
func readSources(t *testing.T) map[string]string {
	t.Helper()
	sources := make(map[string]string)
	visit := func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if slices.Contains([]string{"node_modules", "dist", "target", "manual", "installtest"}, entry.Name()) && entry.IsDir() {
			return fs.SkipDir
		}

		isText := slices.Contains([]string{".go", ".ts", ".js", ".py", ".sh", ".mk", ".md", ".yaml", ".txtar", ".service", ""}, path.Ext(name))
		if !isText || !entry.Type().IsRegular() {
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		sources[name] = string(text)
		return err
	}

	for _, dir := range append([]string{"Makefile", "packaging", "docs/examples"}, codeFolders...) {
		if err := fs.WalkDir(repository, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
	return sources
}
