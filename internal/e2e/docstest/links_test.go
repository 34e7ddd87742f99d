package docstest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	repository = os.DirFS("../../..")

	codeBlock   = regexp.MustCompile("(?s)\n *```.*?\n *```")
	codeSpan    = regexp.MustCompile("`[^`\n]*`")
	link        = regexp.MustCompile(`\]\(([^):]+)\)`) // relative, because it has no colon
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// readPages returns the text of each page by its path, without code blocks.
func readPages(t *testing.T) map[string]string {
	t.Helper()
	pages := make(map[string]string)
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "bench/*.md", "bench/*/*.md", "relay/client/js/*.md"} {
		names, err := fs.Glob(repository, pattern)
		if err != nil || len(names) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, name := range names {
			text, err := fs.ReadFile(repository, name)
			if err != nil {
				t.Fatal(err)
			}
			pages[name] = codeBlock.ReplaceAllString(string(text), "")
		}
	}
	return pages
}

// hasAnchor reports whether a heading of text has the anchor that GitHub would give it.
func hasAnchor(text, anchor string) bool {
	for _, match := range heading.FindAllStringSubmatch(text, -1) {
		words := punctuation.ReplaceAllString(strings.ToLower(match[1]), "")
		if strings.ReplaceAll(words, " ", "-") == anchor {
			return true
		}
	}
	return false
}

func TestLinksResolve(t *testing.T) {
	pages := readPages(t)
	for name, text := range pages {
		prose := codeSpan.ReplaceAllString(text, "")
		for _, match := range link.FindAllStringSubmatch(prose, -1) {
			file, anchor, _ := strings.Cut(match[1], "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}

			if _, err := fs.Stat(repository, target); err != nil {
				t.Errorf("%s links to %s: no such file", name, match[1])
			} else if anchor != "" && !hasAnchor(pages[target], anchor) {
				t.Errorf("%s links to %s: no such heading", name, match[1])
			}
		}
	}
}

func TestContentsListEveryPage(t *testing.T) {
	const contents = "docs/README.md"
	pages := readPages(t)
	for name := range pages {
		page, inDocs := strings.CutPrefix(name, "docs/")
		if inDocs && name != contents && !strings.Contains(pages[contents], "]("+page+")") {
			t.Errorf("%s does not list %s", contents, page)
		}
	}
}
