// Package assets embeds the application icon.
package assets

import _ "embed"

// Icon is the application icon as SVG.
//
//go:embed icon.svg
var Icon []byte
