package problem

import (
	"hearth/internal/base/wording"
	"hearth/relay/admin/render"
)

// The characters that are kept of a name and of a cause.
const (
	maxNameLen = 64
	maxTextLen = 1000
)

func quote(name string) string { return "“" + render.Line(name, maxNameLen) + "”" }

func sentence(text string) string { return wording.Sentence(render.Line(text, maxTextLen)) }
