package rulescmd

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hearth/app/internal/config"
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
