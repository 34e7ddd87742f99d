package docstest

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

var (
	codeFolders = []string{"app", "bench", "discovery", "internal", "relay", "scripts", "ui"}

	testFunction = regexp.MustCompile(`\nfunc ((?:Test|Fuzz|Benchmark)\w+)\(`)

	// A name after "=" is a pattern for a flag or variable, and may be only a prefix.
	citedFunction = regexp.MustCompile(`[^=\w]((?:Test|Fuzz|Benchmark)[A-Z]\w*)`)
	citedFile     = regexp.MustCompile(`[\w-]+(?:\.txtar|\.test\.js|_test\.go)\b`)
	citedScript   = regexp.MustCompile(`TestScripts/([\w-]+)`)
)

// readTestNames returns the names of all test functions and the base names of all files.
func readTestNames(t *testing.T) map[string]bool {
	t.Helper()
	names := make(map[string]bool)
	visit := func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && (entry.Name() == "node_modules" || entry.Name() == "dist") {
			return fs.SkipDir
		}

		names[entry.Name()] = true
		if !strings.HasSuffix(name, "_test.go") {
			return nil
		}

		source, err := fs.ReadFile(repository, name)
		for _, match := range testFunction.FindAllSubmatch(source, -1) {
			names[string(match[1])] = true
		}
		return err
	}

	for _, dir := range codeFolders {
		if err := fs.WalkDir(repository, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
	return names
}

func TestCitedTestsExist(t *testing.T) {
	t.Parallel()
	exists := readTestNames(t)
	for page, text := range readPages(t) {
		cited := citedFile.FindAllString(text, -1)
		for _, match := range citedFunction.FindAllStringSubmatch(text, -1) {
			cited = append(cited, match[1])
		}
		for _, match := range citedScript.FindAllStringSubmatch(text, -1) {
			cited = append(cited, match[1]+".txtar")
		}

		for _, name := range cited {
			if !exists[name] {
				t.Errorf("%s cites %s: no such test", page, name)
			}
		}
	}
}
