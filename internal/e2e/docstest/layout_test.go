package docstest

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

var (
	// lintedPath matches a pattern of files or an import path in the rules of depguard.
	lintedPath = regexp.MustCompile(`(?:\$\{config-path\}|\bhearth)/([\w/.*]+)`)

	// internalPath matches a package or file below an internal folder or relay, by its path from the root.
	internalPath = regexp.MustCompile("(?:[^\\w/.](?:\\./|hearth/)?((?:app/|ui/)?internal/[\\w/]+(?:\\.\\w+)?))|`(relay/[\\w/]+(?:\\.go)?)`")
)

// depguard silently skips a pattern that matches no file, and a folder that no rule names.
func TestImportRulesFitLayout(t *testing.T) {
	config, err := fs.ReadFile(repository, ".golangci.yml")
	if err != nil {
		t.Fatal(err)
	}

	for _, match := range lintedPath.FindAllStringSubmatch(string(config), -1) {
		if names, _ := fs.Glob(repository, strings.TrimSuffix(match[1], "/")); len(names) == 0 {
			t.Errorf("%s matches no file", match[0])
		}
	}

	folders, err := fs.ReadDir(repository, "relay")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		isProduct := folder.IsDir() && folder.Name() != "relaytest" && folder.Name() != "testdata"
		if isProduct && !strings.Contains(string(config), `"${config-path}/relay/`+folder.Name()+`/**"`) {
			t.Errorf("no rule limits the imports of relay/%s", folder.Name())
		}
	}
}

func TestCitedPackagesExist(t *testing.T) {
	found := 0
	for page, text := range readPages(t) {
		for _, match := range internalPath.FindAllStringSubmatch(text, -1) {
			found++
			path := match[1] + match[2]
			if _, err := fs.Stat(repository, strings.TrimSuffix(path, "/")); err != nil {
				t.Errorf("%s cites %s: no such file", page, path)
			}
		}
	}
	if found == 0 {
		t.Error("found no citation")
	}
}
