package rules

import (
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin/jobs/jobrule"
)

// Rule limits. They are generous for typical rules but keep one rule from exhausting
// memory or CPU.
const (
	// MaxRule is the maximum size of a rule or schedule in bytes of JSON.
	MaxRule = 64 << 10

	MaxName        = 100    // characters in a rule or action name, as in other implementations
	MaxDescription = 4000   // characters
	MaxField       = 256    // characters in a field path
	MaxFields      = 16     // fields in a scope or dedupe key
	MaxTypes       = 200    // types in an On filter
	MaxType        = 128    // characters in an event type
	MaxFilters     = 200    // filters per rule, including nested ones
	MaxExpressions = 20     // CEL expressions per rule; compiling one can take 100 ms
	MaxSteps       = 32     // steps in a sequence
	MaxExpression  = 1000   // characters in a regular, CEL or cron expression
	MaxMembers     = 10_000 // events in a count or firings in a throttle; the state stores each
	MaxAttempts    = 1000   // attempts per run
	MaxMultiplier  = 100    // backoff multiplier
)

// Parse parses and validates a rule. The error is an *InvalidError.
func Parse(text []byte) (Rule, error) { return ParseInTerms(text, FileTerms) }

// ParseInTerms is like [Parse], but the rule's warnings, evaluations and tallies use the given terms.
func ParseInTerms(text []byte, terms Terms) (Rule, error) {
	rule, err := parse("rule", text, func(root node) Rule {
		root.v.terms = terms
		return root.rule()
	})
	if err == nil {
		rule.types = rule.relevantTypes()
		rule.needsFields = missingField(rule.When.Filter, func(Where) bool { return false }) != ""
	}
	return rule, err
}

// parse decodes text, converts it with read and collects the validation errors.
func parse[T any](what string, text []byte, read func(node) T) (result T, err error) {
	r := new(validator)
	root := node{v: r, present: true}
	if len(text) > MaxRule {
		root.fail("too_long", "input exceeds %d bytes", MaxRule)
	} else if root.value, err = Decode(text); err != nil {
		root.fail("json", "invalid JSON: %s", strings.TrimPrefix(err.Error(), "jsontext: "))
	} else {
		root.checkFinite()
		result = read(root)
	}
	if len(r.errors) > 0 {
		var none T
		return none, &InvalidError{What: what, Errors: r.errors}
	}
	return result, nil
}

func (p node) rule() Rule {
	rule := defaults()
	rule.Terms = p.v.terms
	rule.StrictOnce = p.at("strict_once").flag()
	members, _ := p.value.(Object)
	delete(members, "strict_once") // Hearth writes it, so an error does not offer it

	member, ok := p.object("name", "description", "streams", "when", "scope", "then", "retry", "ordering", "on_dead_letter",
		"start", "timeout", "expires", "safe_to_repeat", "enabled")
	if !ok {
		return rule
	}
	rule.Name = member("name").name()
	if m := member("description"); m.present {
		rule.Description = m.text(MaxDescription)
	}
	rule.Streams = member("streams").streams()
	rule.When = member("when").when()
	if m := member("scope"); m.present {
		if get, ok := m.object("fields"); ok {
			rule.Scope.Fields = get("fields").stringList(0, MaxFields, MaxField)
		}
	}
	rule.Then = member("then").action()
	if m := member("retry"); m.present {
		rule.Retry = m.retry(rule.Retry)
	}
	if m := member("ordering"); m.present {
		rule.Ordering = m.oneOf(OrderScope, OrderNone)
	}
	if m := member("on_dead_letter"); m.present {
		rule.OnDeadLetter = m.oneOf(Continue, Block)
	}
	if m := member("start"); m.present {
		rule.Start = m.oneOf(StartNow, StartBeginning)
	}
	if m := member("timeout"); m.value != nil {
		rule.Timeout = new(m.duration())
	}
	if m := member("expires"); m.value != nil {
		rule.MaxAge = m.duration()
	}
	rule.SafeToRepeat = member("safe_to_repeat").optionalFlag()
	if m := member("enabled"); m.present {
		rule.Enabled = m.boolean()
	}
	p.checkAbsence(&rule)
	if _, ok := rule.When.Pattern.(StatePattern); ok {
		p.checkStatePattern(&rule)
	}
	if len(p.v.errors) == 0 {
		rule.ofJob = jobrule.Is(rule.Name, rule.Streams, rule.When.Filter.types().sorted())
		member("safe_to_repeat").warnOfRepeats(&rule)
		p.warnOfReports(&rule)
		member("then").warnOfActive(&rule)
		rule.applyIgnoreOffline()
	}
	rule.Warnings = p.v.warnings
	rule.faults = p.v.faults
	return rule
}

// streams returns a list of stream names, or nil if it is absent.
func (p node) streams() []string {
	if p.value == nil {
		return nil
	}
	return p.stringList(1, MaxStreams, MaxStreamName)
}

func (p node) when() When {
	w := When{Pattern: Each{}}
	member, ok := p.object("filter", "dedupe", "pattern", "throttle")
	if !ok {
		return w
	}
	w.Filter = member("filter").filter()
	if m := member("dedupe"); m.value != nil {
		if get, ok := m.object("key", "within"); ok {
			w.Dedupe = &Dedupe{Key: get("key").stringList(1, MaxFields, MaxField), Within: get("within").duration()}
		}
	}
	if m := member("pattern"); m.present {
		w.Pattern = m.pattern()
	}
	if m := member("throttle"); m.value != nil {
		if get, ok := m.object("at_most", "per"); ok {
			w.Throttle = &Throttle{AtMost: get("at_most").count(MaxMembers), Per: get("per").duration()}
		}
	}
	return w
}

func (p node) pattern() Pattern {
	switch p.kind("each", "count", "sequence", "absence", "state") {
	case "count":
		if get, ok := p.object("kind", "at_least", "within"); ok {
			return Count{AtLeast: get("at_least").count(MaxMembers), Within: get("within").duration()}
		}
	case "sequence":
		if get, ok := p.object("kind", "steps", "within"); ok {
			s := Sequence{Within: get("within").duration()}
			for _, step := range get("steps").list(2, MaxSteps) {
				s.Steps = append(s.Steps, step.filter())
			}
			return s
		}
	case "absence":
		if get, ok := p.object("kind", "within", "from_save", "grace", "watch_types"); ok {
			return Absence{
				Within: get("within").duration(), FromSave: get("from_save").flag(), Grace: get("grace").flag(),
				WatchTypes: get("watch_types").optionalFlag(),
			}
		}
	case "state":
		return p.statePattern()
	case "each":
		p.object("kind")
	}
	return Each{}
}

// kind returns the kind field of an object, or "" if it is not one of kinds.
func (p node) kind(kinds ...string) string {
	o, ok := p.value.(Object)
	if !ok {
		p.failType("an object whose kind is one of " + strings.Join(kinds, ", "))
		return ""
	}
	v, present := o["kind"]
	before := len(p.v.errors)
	kind := p.child("kind", v, present).oneOf(kinds...)
	if len(p.v.errors) > before {
		return ""
	}
	return kind
}

func (p node) filter() Filter {
	p.v.nodes++
	if p.v.nodes > MaxFilters {
		p.fail("too_long", "the rule has more than %d filters", MaxFilters)
		return All{}
	}
	switch p.kind("on", "where", "all", "any", "not", "cel") {
	case "on":
		if get, ok := p.object("kind", "types"); ok {
			types := get("types").stringList(1, MaxTypes, MaxType)
			get("types").checkTypes(types)
			get("types").checkTypography(node.fault)
			return On{Types: types}
		}
	case "where":
		return p.where()
	case "all":
		return All{Of: p.filters()}
	case "any":
		alternatives := p.filters()
		shareBits(alternatives)
		return Any{Of: alternatives}
	case "not":
		if get, ok := p.object("kind", "filter"); ok {
			return Not{Filter: get("filter").filter()}
		}
	case "cel":
		return p.cel()
	}
	return All{}
}

func (p node) filters() []Filter {
	get, ok := p.object("kind", "of")
	if !ok {
		return nil
	}
	var filters []Filter
	for _, f := range get("of").list(1, MaxFilters) {
		filters = append(filters, f.filter())
	}
	return filters
}

// PathPattern matches the field path of a [Where] filter. It extends the dotted paths of reflexr.v1 by
// numbered names, such as switch:0 and DS18B20-1. reflexr.v1 requires that a-b stays invalid.
const PathPattern = `^` + namePattern + `(\.` + namePattern + `)*$`

const namePattern = `[A-Za-z_]([A-Za-z0-9_]|[:-][0-9])*`

var fieldRegexp = lazyregexp.New(PathPattern)

func (p node) where() Filter {
	if o, _ := p.value.(Object); o["to_field"] != nil { // newer versions of reflexr have it
		p.child("to_field", nil, true).fail("unknown_field",
			`is not supported; compare two fields in CEL, as in {"kind": "cel", "expression": "event.inside > event.outside"}`)
		return All{}
	}

	get, ok := p.object("kind", "field", "op", "value")
	if !ok {
		return All{}
	}
	field := get("field")
	w := Where{Field: field.text(MaxField), Value: get("value").value}
	if text, ok := field.value.(string); ok && !fieldRegexp().MatchString(text) {
		field.fail("field", "must be a field path, such as data.power or switch:0.output; for other names, use a cel filter with event['the name']")
	}
	w.bit = p.v.testBit()
	w.Op = get("op").oneOf(ops...)
	report := node.fault
	if w.Op == "contains" || w.Op == "matches" { // a part of a text may well have such characters
		report = node.warn
	}
	get("value").checkTypography(report)
	get("value").checkTypes(w.types().sorted())
	switch value := get("value"); w.Op {
	case "lt", "le", "gt", "ge":
		value.checkOrdered(w)
	case "in":
		value.list(0, MaxMembers)
	case "exists":
		value.boolean()
	case "matches":
		text := value.text(MaxExpression)
		if runeCount(text) > MaxExpression {
			break
		}
		var err error
		if w.pattern, err = compileRegexp(text); err != nil {
			value.fail("pattern", "%v", err)
		}
	}
	return w
}

func (p node) action() Action {
	a := Action{Params: Object{}}
	get, ok := p.object("action", "params")
	if !ok {
		return a
	}
	a.Name = get("action").name()
	if m := get("params"); m.present {
		if a.Params, ok = m.value.(Object); !ok {
			m.failType("an object")
		}
		if a.Name == "worker" {
			m.checkWorkerParams()
		}
	}
	return a
}

func (p node) retry(r Retry) Retry {
	get, ok := p.object("max_attempts", "backoff", "multiplier", "max_backoff")
	if !ok {
		return r
	}
	if m := get("max_attempts"); m.present {
		r.MaxAttempts = m.count(MaxAttempts)
	}
	if m := get("backoff"); m.present {
		r.Backoff = m.duration()
	}
	if m := get("max_backoff"); m.present {
		r.MaxBackoff = m.duration()
	}
	if m := get("multiplier"); m.present {
		n, ok := m.value.(Number)
		if !ok {
			m.failType("a number")
			return r
		}
		r.Multiplier = n.Float64()
		if r.Multiplier < 1 || r.Multiplier > MaxMultiplier {
			m.fail("range", "must be between 1 and %d", MaxMultiplier)
		}
	}
	return r
}
