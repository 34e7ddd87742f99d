package ruleeditor

import (
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// A rule that fires at the start and at the end of a state has one action. The form shows a text
// of that action as two, and stores their differences as {{ active ? 'open' : 'closed' }}.

// choiceOperand matches a string with the escapes of quoteCEL, or an expression of any type.
const choiceOperand = `('(?:[^'\\]|\\['\\nr])*'|dyn\(.*\))`

var (
	templateExpression = lazyregexp.New(`\{\{(?:'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|[^'"])*?\}\}`)
	activeChoice       = lazyregexp.New(`(?s)^\{\{ *active *\? *` + choiceOperand + ` *: *` + choiceOperand + ` *\}\}$`)

	quoteCEL   = strings.NewReplacer(`\`, `\\`, `'`, `\'`, "\n", `\n`, "\r", `\r`)
	unquoteCEL = strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\n`, "\n", `\r`, "\r")
)

// templateParts splits a template into literal text at even indexes and expressions at odd ones.
func templateParts(template string) (parts []string) {
	from := 0
	for _, match := range templateExpression().FindAllStringIndex(template, -1) {
		parts = append(parts, template[from:match[0]], template[match[0]:match[1]])
		from = match[1]
	}
	return append(parts, template[from:])
}

// splitPair returns the templates that source amounts to at the start and at the end.
func splitPair(source string) (start, end string) {
	starts := templateParts(source)
	ends := slices.Clone(starts)
	for i, part := range starts {
		m := activeChoice().FindStringSubmatch(part)
		if m != nil && strings.Count(part, "{{") == 1 { // braces in a string must stay quoted
			starts[i] = operandToPart(m[1])
			ends[i] = operandToPart(m[2])
		}
	}
	return strings.Join(starts, ""), strings.Join(ends, "")
}

// joinPair is the inverse of splitPair. It returns source if the user has edited neither text.
// Each expression stays separate, so that a missing field does not take the other words with it.
func joinPair(start, end, source string) string {
	if oldStart, oldEnd := splitPair(source); start == oldStart && end == oldEnd {
		return source
	}

	starts, ends := templateParts(start), templateParts(end)
	var joined strings.Builder
	for i := range max(len(starts), len(ends)) {
		if i < min(len(starts), len(ends)) && starts[i] == ends[i] {
			joined.WriteString(starts[i])
			continue
		}
		if a, b := partToOperand(starts, i), partToOperand(ends, i); a != b { // else both are empty
			joined.WriteString("{{ active ? " + a + " : " + b + " }}")
		}
	}
	return joined.String()
}

func partToOperand(parts []string, i int) string {
	switch {
	case i >= len(parts):
		return "''"
	case i%2 == 0:
		return "'" + quoteCEL.Replace(parts[i]) + "'"
	}
	return "dyn(" + parts[i][len("{{"):len(parts[i])-len("}}")] + ")"
}

func operandToPart(operand string) string {
	if expression, ok := strings.CutPrefix(operand, "dyn("); ok {
		return "{{" + strings.TrimSuffix(expression, ")") + "}}"
	}
	return unquoteCEL.Replace(operand[1 : len(operand)-1])
}

// requireClosed adds an error for an unfinished expression, which joinPair would take for text.
func (m *mistakes) requireClosed(template, place string) {
	if strings.Contains(templateExpression().ReplaceAllString(template, " "), "{{") {
		m.add(place, "Close each {{ with }}.")
	}
}

// Places of the rows for the end. They are not in the source.
const (
	placeEndTitle = "then.params.end_title"
	placeEndText  = "then.params.end_text"
)

// splitEnd separates the alert's words for the end from those for the start.
func (a *action) splitEnd() {
	a.paired = a.notify
	a.notify.Title, a.endTitle = splitPair(a.paired.Title)
	a.notify.Text, a.endText = splitPair(a.paired.Text)
}

// withEnd returns a copy of a whose alert includes the words for the end.
func (a *action) withEnd() *action {
	joined := *a
	joined.notify.Title = joinPair(a.notify.Title, a.endTitle, a.paired.Title)
	joined.notify.Text = joinPair(a.notify.Text, a.endText, a.paired.Text)
	return &joined
}

func (a *action) validateEnd(m *mistakes) {
	m.requireClosed(a.notify.Title, "then.params.title")
	m.requireClosed(a.notify.Text, "then.params.text")
	m.requireClosed(a.endTitle, placeEndTitle)
	m.requireClosed(a.endText, placeEndText)

	// The default text applies to both ends or to neither.
	if text := a.withEnd().notify.Text; text != "" && text != a.paired.Text {
		const reason = "Enter a text for both the start and the end, or for neither."
		m.require(a.notify.Text, "then.params.text", reason)
		m.require(a.endText, placeEndText, reason)
	}
}
