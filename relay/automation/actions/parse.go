package actions

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hearth/internal/bucket"
	"hearth/relay/automation/rules"
)

// action is an action with parsed parameters.
type action interface {
	// do executes the action and returns at most [store.MaxOutput] bytes of JSON.
	do(ctx context.Context, a *attempt) (output []byte, err error)
}

// parsers maps each action name to its parameter parser.
var parsers map[string]func(node) action

func init() { // avoids an initialization cycle through parseSteps
	parsers = map[string]func(node) action{
		"notify": parseNotify, "webhook": parseWebhook, "publish": parsePublish, "exec": parseExec, "steps": parseSteps, Worker: parseWorker,
	}
}

const (
	// maxErrors limits the errors reported at once, as in package rules.
	maxErrors = 20

	// maxExpressions limits the expressions in an action, well above normal use.
	// Compiling one can take 100 ms.
	maxExpressions = 50
)

// parser holds the state and result of parsing an action.
type parser struct {
	action      action
	settings    *Settings       // nil defers permission checks to execution
	usedVars    map[string]bool // variables that the expressions use
	steps       []string        // names of the steps parsed so far
	webhookURLs []urlTemplate
	expressions int
	errors      []rules.FieldError
}

// parse parses an action. Its errors are *UnknownError and *rules.InvalidError.
func parse(a rules.Action, settings *Settings) (*parser, error) {
	parseParams := parsers[a.Name]
	if parseParams == nil {
		return nil, &UnknownError{a.Name}
	}
	p := &parser{settings: settings, usedVars: make(map[string]bool)}
	p.action = parseParams(node{p, []string{"then", "params"}, a.Params, true})
	if len(p.errors) > 0 {
		return nil, &rules.InvalidError{What: "rule", Errors: p.errors}
	}
	return p, nil
}

// node is a parameter value with its path in the rule.
type node struct {
	parser  *parser
	loc     []string
	value   any
	present bool
}

// fail records an error at n. kind is a machine-readable code.
func (n node) fail(kind, format string, args ...any) {
	if len(n.parser.errors) < maxErrors {
		n.parser.errors = append(n.parser.errors, rules.FieldError{Loc: n.loc, Msg: fmt.Sprintf(format, args...), Type: kind})
	}
}

// expected records that the value is missing or has the wrong type.
func (n node) expected(want string) {
	if n.present {
		n.fail("type", "must be %s", want)
	} else {
		n.fail("missing", "missing; expected %s", want)
	}
}

func (n node) at(step string, value any, present bool) node {
	return node{n.parser, append(slices.Clip(n.loc), step), value, present}
}

// member returns a member of an object. Null counts as missing.
func (n node) member(name string) node {
	object, _ := n.value.(rules.Object)
	return n.at(name, object[name], object[name] != nil)
}

// allowOnly checks that n is an object with no members but the named ones.
func (n node) allowOnly(names ...string) {
	object, ok := n.value.(rules.Object)
	if !ok {
		n.expected("an object")
	}
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if !slices.Contains(names, name) {
			n.at(name, nil, true).fail("unknown_field", "unknown field; expected one of %s", strings.Join(names, ", "))
		}
	}
}

// members returns an object's members, sorted by name.
func (n node) members(limit int) []node {
	object, ok := n.value.(rules.Object)
	switch {
	case !ok && n.present:
		n.expected("an object")
	case len(object) > limit:
		n.fail("too_long", "has %d fields; the limit is %d", len(object), limit)
		return nil
	}
	members := make([]node, 0, len(object))
	for _, name := range slices.Sorted(maps.Keys(object)) {
		members = append(members, n.at(name, object[name], true))
	}
	return members
}

// name returns the last element of the path.
func (n node) name() string { return n.loc[len(n.loc)-1] }

// list returns the elements of a list.
func (n node) list(limit int) []node {
	list, ok := n.value.(rules.List)
	switch {
	case !ok && n.present:
		n.expected("a list")
	case len(list) > limit:
		n.fail("too_long", "has %d items; the limit is %d", len(list), limit)
		return nil
	}
	elements := make([]node, len(list))
	for i, v := range list {
		elements[i] = n.at(strconv.Itoa(i), v, true)
	}
	return elements
}

// literal parses a non-empty string without expressions.
func (n node) literal() string {
	text, ok := n.value.(string)
	switch {
	case !ok:
		n.expected("text")
	case text == "":
		n.fail("empty", "must not be empty")
	case utf8.RuneCountInString(text) > rules.MaxName:
		n.fail("too_long", "must be at most %d characters", rules.MaxName)
	case strings.Contains(text, rules.ExpressionStart):
		n.fail("expression", "must not contain an expression")
	}
	return text
}

// integers parses a list of integers between from and to.
func (n node) integers(from, to, limit int) []int {
	var numbers []int
	for _, e := range n.list(limit) {
		number, ok := e.value.(rules.Number)
		f := number.Float64()
		if !ok || f != float64(int(f)) || f < float64(from) || f > float64(to) {
			e.fail("range", "must be an integer from %d to %d", from, to)
			continue
		}
		numbers = append(numbers, int(f))
	}
	return numbers
}

// expression compiles an expression and checks its use of secrets and steps.
func (n node) expression(text string, allowSecrets bool) *rules.Expression {
	n.parser.expressions++
	if n.parser.expressions > maxExpressions {
		n.fail("too_long", "the action has more than %d expressions", maxExpressions)
		return nil
	}
	x, err := language.Expression(text)
	if err != nil {
		n.fail("expression", "invalid CEL expression %.100q: %v", strings.TrimSpace(text), err)
		return nil
	}
	for name := range x.Uses {
		n.parser.usedVars[name] = true
	}
	for _, name := range x.Uses["secret"] {
		if err := n.checkSecret(name, allowSecrets); err != nil {
			n.fail("secret", "%v", err)
		}
	}
	for _, name := range x.Uses["steps"] {
		if !slices.Contains(n.parser.steps, name) && name != "" || len(n.parser.steps) == 0 {
			n.fail("unknown_step", "no earlier step named %.100q", name)
		}
	}
	return x
}

var (
	errNoSecrets  = errors.New("secrets are allowed only in a webhook's url, headers and body, and in a program's env")
	errAllSecrets = errors.New("refer to one secret by name, as in secret.token")
)

func errUnknownSecret(name string) error {
	return fmt.Errorf("the relay's settings have no secret %.100q: %s", name, restoreHint)
}

// checkSecret validates a reference to a secret.
func (n node) checkSecret(name string, allowed bool) error {
	switch {
	case !allowed:
		return errNoSecrets
	case name == "":
		return errAllSecrets
	case bucket.IsKeyName(name):
		return fmt.Errorf("the secret %q is part of a bucket's key, which rules cannot use", name)
	case n.parser.settings != nil && n.parser.settings.Secrets[name] == "":
		return errUnknownSecret(name)
	}
	return nil
}
