package ruleeditor

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
)

// simpleRule is a rule as typed into the form. Lists are separated by commas.
type simpleRule struct {
	name       string
	trigger    trigger
	streams    string
	types      string
	times      string         // for triggerCount
	within     string         // for triggerCount
	silence    string         // for triggerAbsence
	fromSave   bool           // for triggerAbsence without groupBy
	hasChosen  bool           // the user or the saved rule has set fromSave
	state      simpleState    // for triggerState, which ignores cooldown and expires
	schedule   simpleSchedule // for triggerTime, which ignores the fields about events
	conditions []*condition
	groupBy    string
	cooldown   string // minimum time between firings; may be empty
	expires    string // age at which a run is skipped; may be empty
	action     action
	repeat     repeatChoice

	base ruleJSON // supplies the fields that the form lacks
}

// trigger is the JSON name of a rule pattern, or triggerTime.
type trigger string

const (
	triggerEach    trigger = "each"
	triggerCount   trigger = "count"
	triggerAbsence trigger = "absence"
	triggerState   trigger = "state"
	triggerTime    trigger = "time"
)

// ruleJSON is the source form of a rule.
type ruleJSON struct {
	Name         string         `json:"name"`
	Description  string         `json:"description,omitempty"`
	Streams      []string       `json:"streams,omitempty"`
	When         whenJSON       `json:"when"`
	Scope        scopeJSON      `json:"scope,omitzero"`
	Then         thenJSON       `json:"then"`
	Retry        jsontext.Value `json:"retry,omitzero"`
	Ordering     jsontext.Value `json:"ordering,omitzero"`
	OnDeadLetter jsontext.Value `json:"on_dead_letter,omitzero"`
	Start        jsontext.Value `json:"start,omitzero"`
	Timeout      jsontext.Value `json:"timeout,omitzero"`
	Expires      string         `json:"expires,omitempty"`
	SafeToRepeat *bool          `json:"safe_to_repeat,omitzero"` // if nil, the relay chooses
	StrictOnce   bool           `json:"strict_once,omitzero"`
	Enabled      jsontext.Value `json:"enabled,omitzero"`
}

type whenJSON struct {
	Filter   jsontext.Value `json:"filter"`
	Dedupe   jsontext.Value `json:"dedupe,omitzero"`
	Pattern  patternJSON    `json:"pattern,omitzero"`
	Throttle throttleJSON   `json:"throttle,omitzero"`
}

type onJSON struct {
	Kind  string   `json:"kind"`
	Types []string `json:"types"`
}

type allJSON struct {
	Kind string           `json:"kind"`
	Of   []jsontext.Value `json:"of"`
}

type patternJSON struct {
	Kind       trigger        `json:"kind"`
	AtLeast    jsontext.Value `json:"at_least,omitzero"`
	Within     string         `json:"within,omitempty"`
	FromSave   *bool          `json:"from_save,omitzero"`   // if nil, the relay chooses
	Grace      *bool          `json:"grace,omitzero"`       // likewise
	WatchTypes *bool          `json:"watch_types,omitzero"` // likewise
	stateJSON
}

func (p patternJSON) countsFromSave() bool { return p.FromSave != nil && *p.FromSave }

type throttleJSON struct {
	AtMost int    `json:"at_most"`
	Per    string `json:"per"`
}

type scopeJSON struct {
	Fields []string `json:"fields"`
}

// dailySilence is the default period of an absence. It lets a daily job finish an hour late.
const dailySilence = "25 hours"

// newRule returns a blank rule with defaults for every trigger.
func newRule(space string) *simpleRule {
	return &simpleRule{
		trigger: triggerEach, times: "3", within: "5 minutes", silence: dailySilence, fromSave: true,
		state: newState(), schedule: *newSchedule(space), action: action{kind: actionNotify},
	}
}

// parseRule returns the form's view of a rule. It fails if the form would lose any of it.
func parseRule(space, text string) (*simpleRule, bool) {
	if r, ok := parseTimedRule(space, text); ok {
		return r, true
	}
	return parseEventRule(space, []byte(text))
}

// parseEventRule is like parseRule for a rule without a schedule.
func parseEventRule(space string, text []byte) (*simpleRule, bool) {
	r := newRule(space)
	if !decode(text, &r.base) {
		return nil, false
	}
	var streamsOK, scopeOK, actionOK bool
	r.name = r.base.Name
	r.streams, streamsOK = joinStreams(space, r.base.Streams)
	r.groupBy, scopeOK = joinNames(r.base.Scope.Fields)
	r.action, actionOK = parseAction(r.base.Then)
	throttle := r.base.When.Throttle
	r.cooldown = formatDuration(throttle.Per)
	r.expires = formatDuration(r.base.Expires)
	whenOK := r.parseWhen(r.base.When)
	r.parseRepeat()
	return r, isPlain(r.name) && streamsOK && scopeOK && actionOK && (throttle == throttleJSON{} || throttle.AtMost == 1) && whenOK
}

// parseWhen reports whether the form can show the filter and the pattern.
func (r *simpleRule) parseWhen(when whenJSON) bool {
	filter, hasValueFilter := cutValueFilter(when)
	if !r.parseFilter(filter) || !r.parsePattern(when.Pattern) {
		return false
	}

	if r.isState() && !hasValueFilter {
		r.state.unfiltered = r.state.testsAndWaits()
	}
	return true
}

// parseFilter accepts event types, optionally followed by conditions.
func (r *simpleRule) parseFilter(filter jsontext.Value) (ok bool) {
	var all allJSON
	if decode(filter, &all) && all.Kind == "all" && len(all.Of) > 1 {
		filter = all.Of[0]
		for _, part := range all.Of[1:] {
			c, ok := parseFilterCondition(part)
			if !ok {
				return false
			}
			r.conditions = append(r.conditions, c)
		}
	}
	r.types, ok = parseTypes(filter)
	return ok
}

// parseTypes reports whether filter is a list of event types that the form can show.
func parseTypes(filter jsontext.Value) (types string, ok bool) {
	var on onJSON
	if !decode(filter, &on) || on.Kind != "on" {
		return "", false
	}
	return joinNames(on.Types)
}

func (r *simpleRule) parsePattern(p patternJSON) bool {
	r.trigger = cmp.Or(p.Kind, triggerEach)
	if (p.Grace != nil || p.WatchTypes != nil) && r.trigger != triggerAbsence {
		return false
	}
	if !r.isState() && string(encode(p.stateJSON)) != "{}" {
		return false
	}

	noWindow := p.AtLeast == nil && p.Within == "" && p.FromSave == nil
	switch r.trigger {
	case triggerEach:
		return noWindow
	case triggerState:
		ok := r.state.parse(p.stateJSON, splitNames(r.types))
		if r.notifiesTwice() {
			r.action.splitEnd()
		}
		dropsFirings := r.cooldown != "" || r.expires != ""
		return ok && noWindow && !dropsFirings
	case triggerCount:
		r.times, r.within = formatValue(p.AtLeast), formatDuration(p.Within)
		return p.FromSave == nil
	case triggerAbsence:
		r.silence, r.fromSave = formatDuration(p.Within), p.countsFromSave()
		r.hasChosen = true
		return p.AtLeast == nil && (!r.fromSave || r.canCountFromSave())
	default:
		return false
	}
}

// canCountFromSave reports whether fromSave applies. A group is unknown before its first
// event.
func (r *simpleRule) canCountFromSave() bool {
	return r.trigger == triggerAbsence && len(splitNames(r.groupBy)) == 0
}

// suggestFromSave sets fromSave to its default, unless it was chosen.
func (r *simpleRule) suggestFromSave() {
	if r.hasChosen {
		return
	}

	alert := r.action.notify.Title + r.action.notify.Text
	traits := rules.NewAbsence{
		Notifies:   r.action.kind == actionNotify,
		Expires:    strings.TrimSpace(r.expires) != "",
		ByType:     len(r.conditions) == 0,
		ReadsEvent: strings.Contains(alert, rules.ExpressionStart),
	}
	r.fromSave, _ = traits.Defaults()
}

func (r *simpleRule) isState() bool { return r.trigger == triggerState }

func (r *simpleRule) isStateByType() bool { return r.isState() && r.state.byType }

// firesTwice reports whether the rule fires at both the start and the end of a state.
func (r *simpleRule) firesTwice() bool { return r.isState() && r.state.fire == fireBoth }

func (r *simpleRule) notifiesTwice() bool { return r.firesTwice() && r.action.kind == actionNotify }

// eventTypes returns the types that the rule's filter accepts.
func (r *simpleRule) eventTypes() []string {
	if r.isStateByType() {
		return r.state.types()
	}
	return splitNames(r.types)
}

// stream returns the rule's first stream. Its name is empty if there is none.
func (r *simpleRule) stream() admin.StreamRef {
	text := r.streams
	if r.trigger == triggerTime {
		text = r.schedule.streams
	}
	space, streams := splitStreams(text)
	return admin.StreamRef{Space: space, Name: cmp.Or(streams...)}
}

func (r *simpleRule) ref() admin.RuleRef {
	return admin.RuleRef{Space: r.stream().Space, Name: strings.TrimSpace(r.name)}
}

func (r *simpleRule) marshal() string {
	doc := r.base
	doc.Name, doc.Then = r.ref().Name, r.action.marshal()
	doc.When, doc.Scope = whenJSON{Dedupe: doc.When.Dedupe}, scopeJSON{}
	if r.notifiesTwice() {
		doc.Then = r.action.withEnd().marshal()
	}
	doc.SafeToRepeat = r.marshalRepeat()
	doc.Expires = ""
	if !r.isState() {
		doc.Expires = strings.TrimSpace(r.expires)
	}
	if r.trigger == triggerTime {
		return marshalTimedRule(doc, r.schedule)
	}
	_, doc.Streams = splitStreams(r.streams)
	doc.Scope.Fields = splitNames(r.groupBy)
	doc.When.Filter = marshalFilter(r.eventTypes(), r.filterTests()...)
	doc.When.Pattern = r.marshalPattern()
	if per := strings.TrimSpace(r.cooldown); per != "" && !r.isState() {
		doc.When.Throttle = throttleJSON{AtMost: 1, Per: per}
	}
	return indent(doc)
}

func (r *simpleRule) marshalPattern() patternJSON {
	switch r.trigger {
	case triggerCount:
		return patternJSON{Kind: r.trigger, AtLeast: parseValue(r.times), Within: r.within}
	case triggerAbsence:
		return r.marshalAbsence()
	case triggerState:
		return patternJSON{Kind: r.trigger, stateJSON: r.state.marshal()}
	default:
		return patternJSON{}
	}
}

// marshalAbsence returns the pattern of an absence. The form has no control for grace and
// watch_types, so the relay chooses them for a new rule.
func (r *simpleRule) marshalAbsence() patternJSON {
	base := r.base.When.Pattern
	p := patternJSON{Kind: triggerAbsence, Within: r.silence, Grace: base.Grace}
	if watches := base.WatchTypes; watches != nil && !*watches { // the relay keeps a true while it fits the rule
		p.WatchTypes = watches
	}
	if r.canCountFromSave() {
		p.FromSave = new(r.fromSave)
	}
	if base.countsFromSave() && !p.countsFromSave() { // from_save included the grace period
		p.Grace = new(true)
	}
	return p
}

// filterTests returns the parts of the filter that follow the event types.
func (r *simpleRule) filterTests() (tests []jsontext.Value) {
	for _, c := range r.conditions {
		tests = append(tests, c.marshal())
	}
	if filter := r.state.valueFilter(); r.isState() && filter != nil {
		tests = append(tests, filter)
	}
	return tests
}

func marshalFilter(types []string, tests ...jsontext.Value) jsontext.Value {
	on := encode(onJSON{"on", types})
	if len(tests) == 0 {
		return on
	}
	return encode(allJSON{"all", slices.Insert(tests, 0, on)})
}

// conditionPlace returns the path of c in the source.
func (r *simpleRule) conditionPlace(c *condition) string {
	return "when.filter.of." + strconv.Itoa(slices.Index(r.conditions, c)+1)
}

func (r *simpleRule) validate() mistakes {
	var m mistakes
	m.require(r.name, "name", "Enter a name.")
	r.action.validate(&m)
	r.validateRepeat(&m)
	if r.notifiesTwice() {
		r.action.validateEnd(&m)
	}
	if !r.isState() {
		m.allowDuration(r.expires, "expires")
	}
	if r.trigger == triggerTime {
		r.schedule.validateTicks(&m)
		return m
	}
	m.require(r.stream().Name, "streams", "Choose a stream, or type the name of a new one.")
	if !r.isStateByType() {
		m.require(cmp.Or(splitNames(r.types)...), "when.filter", "Choose an event type.")
	}
	if r.trigger == triggerCount {
		m.requireDuration(r.within, "when.pattern.within")
	}
	if r.trigger == triggerAbsence {
		m.requireDuration(r.silence, "when.pattern.within")
	}
	for _, c := range r.conditions {
		c.validate(&m, r.conditionPlace(c))
		if r.isState() && r.state.endHiddenBy(c) {
			m.add(r.conditionPlace(c), "Remove this condition. It hides the reports that end the condition above.")
		}
	}
	if r.isState() {
		r.state.validate(&m)
	} else {
		m.allowDuration(r.cooldown, "when.throttle")
	}
	return m
}
