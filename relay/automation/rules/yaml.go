package rules

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"

	"go.yaml.in/yaml/v3"
)

// appendYAML appends the JSON of a node.
//
// It follows the JSON schema of YAML 1.2 (section 10.2): numbers must use JSON syntax and
// are copied verbatim, while on, off, yes and dates are strings. It rejects constructs on
// which YAML parsers disagree, and aliases, which can expand a few lines to gigabytes.
// The error is a *TextError.
func appendYAML(dst []byte, n *yaml.Node, depth int) ([]byte, error) {
	switch {
	case depth > maxDepth:
		return nil, nodeErrorf(n, "value is nested too deeply")
	case n.Style&yaml.TaggedStyle != 0 && n.ShortTag() != "!!str":
		return nil, nodeErrorf(n, "unsupported tag %.100s: if this is text, put it in quotes", n.Tag)
	}
	var err error
	switch n.Kind {
	case yaml.ScalarNode:
		return appendScalar(dst, n)
	case yaml.SequenceNode:
		dst = append(dst, '[')
		for i, element := range n.Content {
			if i > 0 {
				dst = append(dst, ',')
			}
			if dst, err = appendYAML(dst, element, depth+1); err != nil {
				return nil, err
			}
		}
		return append(dst, ']'), nil
	case yaml.MappingNode:
		dst = append(dst, '{')
		known := make(map[string]bool)
		for i := 0; i < len(n.Content); i += 2 {
			name := n.Content[i]
			switch {
			case name.Kind == yaml.MappingNode && n.Style&yaml.FlowStyle != 0:
				return nil, &TextError{name.Line, quoteTemplate}
			case name.Kind != yaml.ScalarNode:
				return nil, nodeErrorf(name, "keys must be strings")
			case known[name.Value]:
				return nil, nodeErrorf(name, "duplicate key %.100q", name.Value)
			case i > 0:
				dst = append(dst, ',')
			}
			known[name.Value] = true
			dst = append(quote(dst, name.Value), ':')
			if dst, err = appendYAML(dst, n.Content[i+1], depth+1); err != nil {
				return nil, err
			}
		}
		return append(dst, '}'), nil
	default:
		return nil, nodeErrorf(n, "aliases are not supported: replace *%.100s with its value", n.Value)
	}
}

// jsonNumber matches a JSON number (RFC 8259, section 6).
var jsonNumber = lazyregexp.New(`\A-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z`)

const quoted = yaml.DoubleQuotedStyle | yaml.SingleQuotedStyle | yaml.LiteralStyle | yaml.FoldedStyle

func appendScalar(dst []byte, n *yaml.Node) ([]byte, error) {
	if n.Style&(quoted|yaml.TaggedStyle) != 0 {
		return quote(dst, n.Value), nil
	}
	switch n.Value {
	case "", "~", "null", "Null", "NULL":
		return append(dst, "null"...), nil
	case "true", "True", "TRUE":
		return append(dst, "true"...), nil
	case "false", "False", "FALSE":
		return append(dst, "false"...), nil
	}
	if jsonNumber().MatchString(n.Value) {
		return append(dst, n.Value...), nil
	}
	if tag := n.ShortTag(); tag == "!!int" || tag == "!!float" {
		return nil, nodeErrorf(n, "%.100s is ambiguous in YAML: write a JSON number or a quoted string", n.Value)
	}
	return quote(dst, n.Value), nil
}

func nodeErrorf(n *yaml.Node, format string, args ...any) error {
	return &TextError{n.Line, fmt.Sprintf(format, args...)}
}

// ToYAML converts a rule or schedule from JSON to block-style YAML. [Drafts] reverses
// it. Control characters are escaped.
func ToYAML(text []byte) ([]byte, error) {
	// YAML lacks some of JSON's escapes, and refuses some characters that JSON allows.
	if plain, err := jsontext.AppendFormat(nil, text); err == nil {
		text = escape.TerminalJSON(plain)
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, splitLine(err)
	}
	resetStyle(&document)
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	err := errors.Join(e.Encode(&document), e.Close())
	return []byte(escape.TerminalText(b.String())), err
}

// resetStyle selects block style and removes unnecessary quotes.
func resetStyle(n *yaml.Node) {
	// The encoder quotes text that reads as a number, but not if that number overflows, as 123E456 does.
	isNumberAsText := n.Style&quoted != 0 && jsonNumber().MatchString(n.Value)

	n.Style = 0
	// Only double quotes allow escapes. Without them, the encoder also garbles leading
	// white space and takes << for a merge key.
	isGarbled := n.Value == "<<" || n.Value != strings.TrimLeft(n.Value, " \t\n")
	if isNumberAsText || isGarbled || n.Value != escape.TerminalText(n.Value) {
		n.Style = yaml.DoubleQuotedStyle
	}
	for _, part := range n.Content {
		resetStyle(part)
	}
}
