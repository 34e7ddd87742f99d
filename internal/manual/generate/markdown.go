package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

// replayComment starts a direction for the test that replays a page's commands.
const replayComment = "<!-- replay:"

var (
	markdown    = goldmark.New(goldmark.WithExtensions(extension.Table))
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// writeMarkdown renders a page, and includes the files that it links to.
func (s *site) writeMarkdown(source string) error {
	data, err := fs.ReadFile(s.repository, source)
	if err != nil {
		return err
	}
	document := markdown.Parser().Parse(text.NewReader(data))

	var title string
	var headings []entry
	used := make(anchors)
	for _, node := range descendants(document) {
		switch node := node.(type) {
		case *ast.Heading:
			heading := plainText(node, data)
			title = cmp.Or(title, heading)
			anchor := used.add(heading)
			node.SetAttributeString("id", anchor)
			if node.Level == 2 {
				headings = append(headings, entry{heading, anchor})
			}
		case *ast.HTMLBlock:
			if bytes.Contains(node.Lines().Value(data), []byte(replayComment)) {
				node.Parent().RemoveChild(node.Parent(), node)
			}
		case *ast.Image:
			target := path.Join(path.Dir(source), string(node.Destination))
			node.Destination = []byte(s.include(source, target))
		case *ast.Link:
			s.rewriteLink(source, node)
		}
	}

	var body bytes.Buffer
	if err := markdown.Renderer().Render(&body, data, document); err != nil {
		return err
	}
	return s.writePage(source, title, headings, body.Bytes())
}

// rewriteLink points a relative link into the manual. A link into the source becomes text.
func (s *site) rewriteLink(source string, link *ast.Link) {
	file, anchor, hasAnchor := strings.Cut(string(link.Destination), "#")
	if file == "" || strings.Contains(file, ":") {
		return
	}

	target := path.Join(path.Dir(source), file)
	if !isIncluded(target) {
		parent := link.Parent()
		for link.HasChildren() {
			parent.InsertBefore(parent, link, link.FirstChild())
		}
		parent.ReplaceChild(parent, link, ast.NewString([]byte(" ("+target+" in the source)")))
		return
	}

	url := s.include(source, target)
	if hasAnchor {
		url += "#" + anchor
	}
	link.Destination = []byte(url)
}

// descendants returns the nodes below parent in document order.
func descendants(parent ast.Node) []ast.Node {
	var nodes []ast.Node
	for child := parent.FirstChild(); child != nil; child = child.NextSibling() {
		nodes = append(nodes, child)
		nodes = append(nodes, descendants(child)...)
	}
	return nodes
}

// plainText returns the text of a node without its markup.
func plainText(parent ast.Node, data []byte) string {
	var plain strings.Builder
	for _, node := range descendants(parent) {
		if part, ok := node.(*ast.Text); ok {
			plain.Write(part.Value(data))
		}
	}
	return plain.String()
}

// anchors is the set of a page's anchors.
type anchors map[string]bool

// add returns the anchor that GitHub gives the page's next heading.
func (a anchors) add(heading string) string {
	words := punctuation.ReplaceAllString(strings.ToLower(heading), "")
	base := strings.ReplaceAll(words, " ", "-")

	anchor := base
	for n := 1; a[anchor]; n++ {
		anchor = fmt.Sprintf("%s-%d", base, n)
	}
	a[anchor] = true
	return anchor
}
