package rulescmd

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/relay/automation/rules"
)

// Every rule, schedule and setting in the automation docs is valid.
func TestAutomationDocs(t *testing.T) {
	var pages []byte
	for _, name := range []string{"automations/first-rule.md", "reference/rules.md", "reference/settings.md"} {
		page, err := os.ReadFile(filepath.Join("..", "..", "..", "..", "docs", name))
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, page...)
	}

	folder := t.TempDir()
	found := 0
	for _, block := range regexp.MustCompile("(?s)```(yaml|json|sh)\n(.*?)```").FindAllStringSubmatch(string(pages), -1) {
		kind, text := block[1], block[2]
		if kind == "json" {
			saved, err := config.ParseFile([]byte(text))
			if err != nil || saved.Automations == nil || len(saved.Automations.Unknown) > 0 || saved.Automations.Validate() != nil {
				t.Errorf("%s\n%v", text, err)
			}
			found++
			continue
		}
		if kind == "sh" {
			_, text, _ = strings.Cut(text, "<<'END'\n")
			text, _, _ = strings.Cut(text, "\nEND\n")
		}
		if text == "" {
			continue
		}
		file := filepath.Join(folder, "rules.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := readDefinitions([]string{file}, "house", newChecker(nil)); err != nil {
			t.Errorf("%s\n%v", text, err)
		}
		found++
	}
	if found < 4 {
		t.Errorf("found %d examples, want at least 4", found)
	}
}

// No rule in the manual has a spelling that a new rule may not have.
func TestSpellingInDocs(t *testing.T) {
	root := filepath.Join("..", "..", "..", "..")
	var files []string
	for _, pattern := range []string{"README.md", "docs/*/*.md", "docs/examples/*.yaml", "docs/examples/*/*.yaml"} {
		matches, _ := filepath.Glob(filepath.Join(root, pattern))
		files = append(files, matches...)
	}

	examples := regexp.MustCompile("(?s)(?:```yaml|<<'END')\n(.*?)\n(?:```|END)\n")
	found := 0
	for _, file := range files {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		blocks := examples.FindAllSubmatch(page, -1)
		if filepath.Ext(file) == ".yaml" {
			blocks = [][][]byte{{page, page}}
		}
		for _, block := range blocks {
			found += checkSpelling(t, file, block[1])
		}
	}
	if found < 20 {
		t.Errorf("found %d rules, want at least 20", found)
	}
}

// checkSpelling checks a block of the manual, and returns the number of its definitions.
func checkSpelling(t *testing.T, file string, block []byte) int {
	t.Helper()
	if !bytes.Contains(block, []byte("when:")) {
		return 0
	}

	drafts, err := rules.Drafts(block)
	if err != nil {
		t.Errorf("%s: %v", file, err)
	}
	for _, draft := range drafts {
		for _, spelling := range rules.MisleadingSpellings(draft.JSON) {
			t.Errorf("%s: %s: %v", file, draft.JSON, spelling)
		}
	}
	return len(drafts)
}
