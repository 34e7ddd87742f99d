package actions

import (
	"fmt"
	"slices"
	"strings"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// template is a parameter value whose strings may contain expressions. A string that is
// exactly one expression evaluates to that expression's type; other strings stay strings.
type template interface {
	eval(b rules.Bindings) (any, error)
}

type (
	// constant is a value without expressions.
	constant struct{ value any }

	// textTemplate is a string with expressions.
	textTemplate struct {
		path  string // location in the rule, for error messages
		parts []part
	}

	listTemplate   []template
	objectTemplate map[string]template
)

// part is either literal text or an expression.
type part struct {
	literal    string
	expression *rules.Expression
}

// isLiteral reports whether the part's text is written in the rule.
func (p part) isLiteral() bool { return p.expression == nil || p.expression.Literal }

// isSecret reports whether the part depends on secrets and nothing else.
func (p part) isSecret() bool {
	return p.expression != nil && len(p.expression.Uses) == 1 && p.expression.Uses["secret"] != nil
}

// fragment is an evaluated part.
type fragment struct {
	part
	text string
	null bool
}

// encoder escapes a fragment for a destination. before is the output so far.
type encoder func(before string, f fragment) string

func encodePlain(_ string, f fragment) string { return f.text }

// template parses a value of any type.
func (n node) template(allowSecrets bool) template {
	switch v := n.value.(type) {
	case string:
		if t := n.text(allowSecrets); t.hasExpressions() {
			return t
		}
	case rules.List:
		l := make(listTemplate, len(v))
		for i, e := range n.list(len(v)) {
			l[i] = e.template(allowSecrets)
		}
		return l
	case rules.Object:
		o := make(objectTemplate, len(v))
		for _, m := range n.members(len(v)) {
			o[m.name()] = m.template(allowSecrets)
		}
		return o
	}
	return constant{n.value}
}

// text parses a string.
func (n node) text(allowSecrets bool) textTemplate {
	s, ok := n.value.(string)
	if !ok {
		n.expected("text")
	}
	t := textTemplate{path: strings.Join(n.loc, ".")}
	for s != "" {
		literal, rest, found := strings.Cut(s, rules.ExpressionStart)
		if literal != "" {
			t.parts = append(t.parts, part{literal: literal})
		}
		if !found {
			break
		}
		expression, rest, closed := rules.CutExpression(rest)
		if !closed {
			n.fail("expression", "expression opened with %s has no closing %s", rules.ExpressionStart, rules.ExpressionEnd)
			break
		}
		t.parts = append(t.parts, part{expression: n.expression(expression, allowSecrets)})
		s = rest
	}
	return t
}

func (t textTemplate) hasExpressions() bool {
	return len(t.parts) > 1 || len(t.parts) == 1 && t.parts[0].literal == ""
}

// isOneExpression reports whether t is one expression with at most white space around it,
// such as the line feed that ends a YAML block.
func (t textTemplate) isOneExpression() bool {
	n := 0
	for _, p := range t.parts {
		if p.expression != nil {
			n++
		} else if strings.TrimSpace(p.literal) != "" {
			return false
		}
	}
	return n == 1
}

func (c constant) eval(rules.Bindings) (any, error) { return c.value, nil }

func (t textTemplate) eval(b rules.Bindings) (any, error) {
	if len(t.parts) == 1 && t.parts[0].expression != nil {
		return t.evalPart(t.parts[0], b)
	}
	return t.evalString(b)
}

// readsSteps reports whether p is an expression that reads the output of an earlier step.
func (p part) readsSteps() bool {
	if p.expression == nil {
		return false
	}
	_, reads := p.expression.Uses["steps"]
	return reads
}

// evalPart evaluates one part.
func (t textTemplate) evalPart(p part, b rules.Bindings) (any, error) {
	if p.expression == nil {
		return p.literal, nil
	}
	v, err := p.expression.Value(b)
	if err != nil {
		reason := invalidParams
		if p.readsSteps() {
			reason = automation.ReasonStepOutput
		}
		param := strings.TrimPrefix(t.path, "then.params.")

		// The most common mistake gets a plain message. CEL has no error type for it.
		if field, ok := strings.CutPrefix(err.Error(), "no such key: "); ok {
			if slices.Contains(p.expression.Uses["secret"], field) {
				return nil, permanent(invalidParams, errUnknownSecret(field))
			}
			return nil, permanentf(reason, `the action's %s uses the field "%s", which does not exist`, param, field)
		}
		return nil, permanentf(reason, "the action's %s: %w", param, err)
	}
	return v, nil
}

// evalString evaluates the template to a string.
func (t textTemplate) evalString(b rules.Bindings) (string, error) {
	return t.evalEncoded(b, encodePlain)
}

// evalEncoded evaluates the template to a string, passing each part through encode.
func (t textTemplate) evalEncoded(b rules.Bindings, encode encoder) (string, error) {
	var joined strings.Builder
	for _, p := range t.parts {
		v, err := t.evalPart(p, b)
		if err != nil {
			return "", err
		}
		s, err := formatValue(v)
		if err != nil {
			return "", fmt.Errorf("%s: %w", t.path, err)
		}
		joined.WriteString(encode(joined.String(), fragment{p, s, v == nil}))
	}
	return joined.String(), nil
}

// formatValue returns a string unchanged, "" for null, and JSON for anything else.
func formatValue(v any) (string, error) {
	switch v := v.(type) {
	case nil:
		return "", nil
	case string:
		return v, nil
	}
	s, err := automation.PlainJSON(v)
	return string(s), err
}

func (l listTemplate) eval(b rules.Bindings) (any, error) {
	filled := make(rules.List, len(l))
	for i, t := range l {
		var err error
		if filled[i], err = t.eval(b); err != nil {
			return nil, err
		}
	}
	return filled, nil
}

func (o objectTemplate) eval(b rules.Bindings) (any, error) {
	filled := make(rules.Object, len(o))
	for name, t := range o {
		var err error
		if filled[name], err = t.eval(b); err != nil {
			return nil, err
		}
	}
	return filled, nil
}
