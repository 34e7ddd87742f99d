package main

import (
	"fmt"
	"html"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/text"

	"hearth/internal/manual"
)

// entry is a line of the sidebar. Its target is a page's source, or a heading's anchor.
type entry struct{ title, target string }

// group is a heading of the contents page, with the pages that its list names.
type group struct {
	title string
	pages []entry
}

// readGroups returns the structure of the contents page. A list item names the page that it starts with.
func readGroups(repository fs.FS) ([]group, error) {
	data, err := fs.ReadFile(repository, contents)
	if err != nil {
		return nil, err
	}

	var groups []group
	for _, node := range descendants(markdown.Parser().Parse(text.NewReader(data))) {
		if heading, ok := node.(*ast.Heading); ok && heading.Level == 2 {
			groups = append(groups, group{title: plainText(heading, data)})
		}
		if node.Kind() != ast.KindListItem || len(groups) == 0 {
			continue
		}

		link, ok := node.FirstChild().FirstChild().(*ast.Link)
		if !ok {
			return nil, fmt.Errorf("%s: the item %q must start with a link", contents, plainText(node, data))
		}
		last := &groups[len(groups)-1]
		last.pages = append(last.pages, entry{plainText(link, data), path.Join(path.Dir(contents), string(link.Destination))})
	}
	return groups, nil
}

// sidebar returns the navigation for the page of source. Only the page's own group is open, and shows its headings.
func (s *site) sidebar(source string, headings []entry) string {
	var nav strings.Builder
	fmt.Fprintf(&nav, "<p><a href=\"%s\">Hearth %s</a></p>\n", relativeURL(source, manual.Index), html.EscapeString(s.version))

	for _, g := range s.groups {
		state := ""
		if slices.ContainsFunc(g.pages, func(page entry) bool { return page.target == source }) {
			state = " open"
		}

		fmt.Fprintf(&nav, "<details%s><summary>%s</summary><ul>\n", state, html.EscapeString(g.title))
		for _, page := range g.pages {
			if page.target == source {
				fmt.Fprintf(&nav, "<li><strong aria-current=\"page\">%s</strong>%s</li>\n", html.EscapeString(page.title), listHeadings(headings))
			} else {
				nav.WriteString(listItem(page.title, relativeURL(source, outputPath(page.target))))
			}
		}
		nav.WriteString("</ul></details>\n")
	}
	return nav.String()
}

func listHeadings(headings []entry) string {
	var items strings.Builder
	for _, heading := range headings {
		items.WriteString(listItem(heading.title, "#"+heading.target))
	}
	return "<ul>\n" + items.String() + "</ul>"
}

func listItem(title, url string) string {
	return `<li><a href="` + html.EscapeString(url) + `">` + html.EscapeString(title) + "</a></li>\n"
}
