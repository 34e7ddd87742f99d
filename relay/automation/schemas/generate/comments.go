package main

import (
	"regexp"
	"strings"
	"sync"

	"github.com/invopop/jsonschema"

	"hearth/internal/base/wording"
)

// Markup that is removed from descriptions: references to the docs, and doc links.
var (
	reference = regexp.MustCompile(`\s\(docs/[^)]*\)`)
	link      = regexp.MustCompile(`\[(\w+)\]`)
)

// goComments returns the comments on types and fields in the parent of the working
// directory. They call each type by its published name.
var goComments = sync.OnceValues(func() (map[string]string, error) {
	var r jsonschema.Reflector
	if err := r.AddGoComments("hearth/relay/automation/schemas", "..", jsonschema.WithFullComment()); err != nil {
		return nil, err
	}
	for name, comment := range r.CommentMap {
		comment = reference.ReplaceAllString(comment, "")
		comment = link.ReplaceAllString(comment, "$1")
		for t, published := range publishedNames {
			comment = strings.ReplaceAll(comment, t.Name(), published)
		}
		r.CommentMap[name] = wording.Sentence(strings.Join(strings.Fields(comment), " "))
	}
	return r.CommentMap, nil
})
