package rules

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"hearth/internal/base/input"

	"go.yaml.in/yaml/v3"
)

// MaxText is the maximum input size of [Drafts] in bytes. The input is parsed in memory;
// the limit fits thousands of typical rules.
const MaxText = 4 << 20

// Draft is an unvalidated rule or schedule from a source file.
type Draft struct {
	JSON     []byte // input for Parse or ParseSchedule
	Schedule bool   // it has a cron or every field, or is listed under schedules

	source sourceValue
}

// Line returns the 1-based source line of the value at loc, a path as in [FieldError]. If
// the value is missing, it returns the line of the nearest ancestor.
func (d *Draft) Line(loc ...string) int { return d.source.line(loc) }

// TextError reports malformed source text.
type TextError struct {
	Line int // 1-based; 0 if the error applies to the whole text
	Msg  string
}

func (e *TextError) Error() string {
	if e.Line == 0 {
		return e.Msg
	}
	return fmt.Sprintf("line %d: %s", e.Line, e.Msg)
}

// Drafts returns the rules and schedules in text, in order. The text is a sequence of
// YAML documents or JSON values. Each is one definition, a list, or an object with lists
// under "rules" and "schedules". YAML follows the JSON schema of YAML 1.2, without aliases.
// Keywords may have any letter case, and numbers may have quotes. The error is a *TextError.
func Drafts(text []byte) ([]Draft, error) {
	if len(text) > MaxText {
		return nil, &TextError{Msg: fmt.Sprintf("it is larger than %d MiB, the limit of one file: split it", MaxText>>20)}
	}
	text, err := input.Text(text)
	if err != nil {
		return nil, splitLine(err)
	}
	values, ok := jsonValues(text)
	if !ok {
		if values, err = yamlValues(text); err != nil {
			return nil, err
		}
	}
	if len(values) > maxDrafts {
		return nil, errTooManyDrafts
	}
	var drafts []Draft
	for _, w := range values {
		if drafts, err = collectDrafts(drafts, w); err != nil {
			return nil, err
		}
	}
	if len(drafts) == 0 {
		return nil, errEmpty
	}
	return drafts, nil
}

var errEmpty = &TextError{Msg: "input is empty"}

// sourceValue is a JSON or YAML value with its source position.
type sourceValue interface {
	list() (elements []sourceValue, ok bool)
	members() (names []string, values []sourceValue)
	json() ([]byte, error) // the error is a *TextError
	line(loc []string) int
}

// Keys of an object that bundles definitions.
const (
	rulesKey     = "rules"
	schedulesKey = "schedules"
)

// collectDrafts appends the drafts in w.
func collectDrafts(drafts []Draft, w sourceValue) ([]Draft, error) {
	elements, ok := w.list()
	if !ok {
		elements = []sourceValue{w}
	}
	if len(elements) > maxDrafts {
		return nil, errTooManyDrafts
	}
	for _, w := range elements {
		names, values := w.members()
		if !slices.Contains(names, rulesKey) && !slices.Contains(names, schedulesKey) {
			var err error
			if drafts, err = appendDraft(drafts, w, slices.Contains(names, "cron") || slices.Contains(names, "every")); err != nil {
				return nil, err
			}
			continue
		}
		for i, name := range names {
			if name != rulesKey && name != schedulesKey {
				return nil, &TextError{w.line([]string{name}), fmt.Sprintf("only %s and %s are allowed here, found %.100q", rulesKey, schedulesKey, name)}
			}
			all, ok := values[i].list()
			if !ok {
				return nil, &TextError{w.line([]string{name}), fmt.Sprintf("%s must be a list", name)}
			}
			for _, one := range all {
				var err error
				if drafts, err = appendDraft(drafts, one, name == schedulesKey); err != nil {
					return nil, err
				}
			}
		}
	}
	return drafts, nil
}

func appendDraft(drafts []Draft, w sourceValue, schedule bool) ([]Draft, error) {
	if len(drafts) == maxDrafts {
		return nil, errTooManyDrafts
	}
	text, err := w.json()
	return append(drafts, Draft{JSON: normalize(text), Schedule: schedule, source: w}), err
}

// jsonValue is a sourceValue in JSON text.
type jsonValue struct {
	text     []byte // the whole input
	from, to int
}

// jsonValues returns the top-level values of text and reports whether it is valid JSON.
func jsonValues(text []byte) (values []sourceValue, ok bool) {
	d := jsontext.NewDecoder(bytes.NewBuffer(text))
	for {
		v, err := d.ReadValue()
		if errors.Is(err, io.EOF) || len(values) > maxDrafts {
			return values, true
		}
		if err != nil {
			return nil, false
		}
		to := int(d.InputOffset())
		values = append(values, jsonValue{text, to - len(v), to})
	}
}

func (v jsonValue) json() ([]byte, error) { return v.text[v.from:v.to], nil }

func (v jsonValue) list() (elements []sourceValue, ok bool) {
	if v.text[v.from] != '[' {
		return nil, false
	}
	_, elements = v.children()
	return elements, true
}

func (v jsonValue) members() (names []string, values []sourceValue) {
	if v.text[v.from] != '{' {
		return nil, nil
	}
	return v.children()
}

// children returns the elements of a valid array or the members of a valid object. It
// stops once there are more than maxDrafts.
func (v jsonValue) children() (names []string, values []sourceValue) {
	d := jsontext.NewDecoder(bytes.NewBuffer(v.text[v.from:v.to]))
	begin, _ := d.ReadToken()
	for d.PeekKind() != ']' && d.PeekKind() != '}' && len(values) <= maxDrafts {
		if begin.Kind() == '{' {
			name, _ := d.ReadToken()
			names = append(names, name.String())
		}
		value, err := d.ReadValue()
		if err != nil {
			break
		}
		to := v.from + int(d.InputOffset())
		values = append(values, jsonValue{v.text, to - len(value), to})
	}
	return names, values
}

func (v jsonValue) line(loc []string) int {
	var want, best jsontext.Pointer
	for _, step := range loc {
		want = want.AppendToken(step)
	}
	at := v.from
	d := jsontext.NewDecoder(bytes.NewBuffer(v.text[v.from:v.to]))
	for best != want {
		if _, err := d.ReadToken(); err != nil {
			break
		}
		if p := d.StackPointer(); len(p) > len(best) && p.Contains(want) {
			best, at = p, v.from+int(d.InputOffset())
		}
	}
	return 1 + bytes.Count(v.text[:at], []byte("\n"))
}

// yamlValue is a sourceValue in YAML text.
type yamlValue struct{ *yaml.Node }

// yamlValues returns the non-empty documents of text.
func yamlValues(text []byte) (values []sourceValue, err error) {
	if hasOverlongList(text) || hasOverlongFlow(text) {
		return nil, errTooManyDrafts
	}
	dec := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		switch err := dec.Decode(&document); {
		case errors.Is(err, io.EOF), len(values) > maxDrafts:
			return values, nil
		case err != nil:
			return nil, yamlSyntaxError(err, text)
		}
		if root := document.Content[0]; root.ShortTag() != "!!null" {
			values = append(values, yamlValue{root})
		}
	}
}

func (v yamlValue) json() ([]byte, error) { return appendYAML(nil, v.Node, 0) }

func (v yamlValue) list() (elements []sourceValue, ok bool) {
	if v.Kind != yaml.SequenceNode {
		return nil, v.ShortTag() == "!!null" // a key without a value
	}
	for _, n := range v.Content {
		elements = append(elements, yamlValue{n})
	}
	return elements, true
}

func (v yamlValue) members() (names []string, values []sourceValue) {
	if v.Kind != yaml.MappingNode {
		return nil, nil
	}
	for i := 0; i < len(v.Content); i += 2 {
		names = append(names, v.Content[i].Value)
		values = append(values, yamlValue{v.Content[i+1]})
	}
	return names, values
}

func (v yamlValue) line(loc []string) int {
	n, line := v.Node, v.Line
	for _, step := range loc {
		at := -1
		switch n.Kind {
		case yaml.MappingNode:
			for i := 0; i < len(n.Content) && at < 0; i += 2 {
				if n.Content[i].Value == step {
					at, line = i+1, n.Content[i].Line
				}
			}
		case yaml.SequenceNode:
			if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(n.Content) {
				at, line = i, n.Content[i].Line
			}
		}
		if at < 0 {
			break
		}
		n = n.Content[at]
	}
	return line
}
