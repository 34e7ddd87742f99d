package rules

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// Some spellings are valid, but do not mean what they seem to. Parse must accept them, because it
// also reads stored rules. So this file checks a rule when a client submits it.

// CheckSpelling returns an *InvalidError if r is new or changed, and cannot do what it says: it has a
// warning that is all but certain, it omits a safe_to_repeat for which no default is safe, or text, from
// which r was parsed, has [MisleadingSpellings]. Enabling or disabling does not count as a change.
// Call it after [Rule.Complete], with the same arguments.
func (r *Rule) CheckSpelling(text, stored []byte) error {
	old := parseStored(stored)
	found := slices.Concat(r.faults, MisleadingSpellings(text))
	if r.lacksRepeat(old) {
		found = append(found, mustChoose)
	}

	if len(found) == 0 || r.isUnchanged(old) {
		return nil
	}
	return &InvalidError{What: "rule", Errors: found}
}

// MisleadingSpellings returns the misleading spellings in the JSON of a valid rule. Each message
// gives the right spelling.
func MisleadingSpellings(text []byte) []FieldError {
	root := node{v: new(validator)}
	d := decoder{keepsSpelling: true}
	root.value, _ = d.decode(text) // the text is valid

	root.at("when").checkCondition()
	for _, step := range StepsOf(root.at("then").value) {
		node{v: root.v, loc: slices.Concat([]string{"then"}, step.Loc), value: step.Members}.checkStep()
	}
	return slices.CompactFunc(root.v.errors, func(a, b FieldError) bool { return a.String() == b.String() })
}

// isUnchanged reports whether r differs from the stored rule, which may be nil, at most in Enabled.
// A rule without streams counts as having the stored streams.
func (r *Rule) isUnchanged(stored *Rule) bool {
	if stored == nil {
		return false
	}

	old := *stored
	old.Enabled = r.Enabled
	streams := slices.Compact(slices.Sorted(slices.Values(r.Streams)))
	if r.Streams == nil || slices.Equal(streams, slices.Sorted(slices.Values(old.Streams))) {
		old.Streams = r.Streams
	}

	before, _ := old.MarshalJSON() // it never fails
	after, _ := r.MarshalJSON()
	return bytes.Equal(before, after)
}

// checkCondition checks the filters in p, at any depth.
func (p node) checkCondition() {
	expression, isCEL := p.at("expression").value.(string)
	field, isWhere := p.at("field").value.(string)
	op, _ := p.at("op").value.(string)

	switch {
	case isCEL:
		p.at("expression").checkExpression(filterLanguage.parse(expression))
	case p.at("types").present:
		p.at("types").visitScalars(node.checkTypeName)
	case field == "type":
		p.at("value").visitScalars(node.checkTypeName)
	case !isWhere:
		for part := range p.parts() {
			part.checkCondition()
		}
	case !Where{Op: op}.orders(): // only a number is ordered
		p.at("value").visitScalars(node.checkID)
	}
}

// checkStep checks the [Step] at p.
func (p node) checkStep() {
	action := p.at("action").value
	params := p.at("params")
	if action == "webhook" {
		params.checkBodyType()
	}
	params.visitScalars(node.checkID)
	if action == "worker" { // its expressions are not evaluated
		return
	}
	for _, template := range params.templates() {
		for _, tree := range template.expressionsWith("") {
			template.checkExpression(tree)
		}
	}
}

// hexadecimalID matches the JSON numbers with an exponent that have only hexadecimal digits.
// A stored number never matches, because its exponent has a sign.
var hexadecimalID = lazyregexp.New(`^\d+[eE]\d+$`)

// checkID refuses a number that may be an ID without its quotes.
func (p node) checkID() {
	number, _ := p.value.(json.Number)
	if id := string(number); hexadecimalID().MatchString(id) {
		p.fail("unquoted_id", "%s is read as a number; write %[1]q for an ID, or %s for the number", excerpt(id), Text(parseNumber(id)))
	}
}

// qualifiedType matches the names that newer versions of reflexr give to the relay's own events.
var qualifiedType = lazyregexp.New(`^reflexr:(rule_\w*|run_\w*|tick|feedback_given)$`)

func (p node) checkTypeName() {
	name, _ := p.value.(string)
	p.checkEventType(name)
}

// checkEventType refuses a qualified name, which occurs at p.
func (p node) checkEventType(name string) {
	if m := qualifiedType().FindStringSubmatch(name); m != nil {
		p.fail("event_type", "the relay's own events have no namespace; write %s instead of %s", formatValue(m[1]), formatValue(name))
	}
}

// structuredText matches text that starts like a JSON object or like XML, or is a JSON array.
// It does not match "[alarm] door" or "< 5".
var structuredText = lazyregexp.New(`(?s)^\s*(\{|<[^\s\d=]|\[\s*["{]|\[.*\]\s*$)`)

// checkBodyType refuses the parameters of a webhook if its body is JSON or XML in a string with
// expressions, and it has no Content-Type. That header selects how the values are escaped.
func (p node) checkBodyType() {
	for header := range p.at("headers").parts() {
		if strings.EqualFold(header.loc[len(header.loc)-1], "Content-Type") && header.value != "" {
			return
		}
	}

	body, _ := p.at("body").value.(string)
	literal := withoutExpressions(body)
	if literal == body || !structuredText().MatchString(literal) {
		return
	}

	mediaType := "application/json"
	if strings.HasPrefix(strings.TrimSpace(literal), "<") {
		mediaType = "application/xml"
	}
	p.at("body").fail("content_type", "has no type, so a quote or an & in a value can break it; "+
		"add the header Content-Type: %s, or Content-Type: text/plain to send the values unescaped", mediaType)
}
