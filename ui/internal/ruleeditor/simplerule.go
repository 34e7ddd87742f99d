package ruleeditor

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// simpleRule is the subset of a rule that the form can edit: one trigger and one action.
type simpleRule struct {
	name     string
	streams  []string
	types    []string // event types to match
	pattern  patternKind
	times    int    // for patternCount
	within   period // for all patterns but patternEach
	fromSave bool   // for patternAbsence without groupBy
	groupBy  string // scope field; may be empty
	cooldown period // minimum time between firings; zero for none
	action   string
	params   map[string]string // keyed as in paramNames
}

// patternKind is the JSON name of a rule pattern.
type patternKind string

const (
	patternEach    patternKind = "each"
	patternCount   patternKind = "count"
	patternAbsence patternKind = "absence"
)

// JSON names of the actions that the form supports.
const (
	actionNotify  = "notify"
	actionWebhook = "webhook"
	actionPublish = "publish"
)

// period is a duration in a single unit. The zero value means none.
type period struct {
	count int
	unit  byte // ISO 8601 designator: S, M, H or D
}

// periodPattern matches the supported subset of ISO 8601 durations.
var periodPattern = regexp.MustCompile(`^P(?:(\d{1,6})D)?(?:T(?:(\d{1,6})H)?(?:(\d{1,6})M)?(?:(\d{1,6})S)?)?$`)

// parsePeriod converts a duration to its smallest unit. The relay writes 90 minutes as
// PT1H30M.
func parsePeriod(text string) (p period, ok bool) {
	m := periodPattern.FindStringSubmatch(text)
	if m == nil {
		return period{}, false
	}
	all := 0
	for i, unit := range []struct {
		letter byte
		factor int // per previous unit
	}{{'D', 1}, {'H', 24}, {'M', 60}, {'S', 60}} {
		all *= unit.factor
		if n, err := strconv.Atoi(m[i+1]); err == nil { // fails if the unit is absent
			all += n
			p = period{all, unit.letter}
		}
	}
	return p, p.count > 0
}

func (p period) String() string {
	if p.unit == 'D' {
		return fmt.Sprintf("P%dD", p.count)
	}
	return fmt.Sprintf("PT%d%c", p.count, p.unit)
}

// ruleJSON is the source form of a rule. Fields that the form lacks are preserved.
type ruleJSON struct {
	Name         string          `json:"name"`
	Description  string          `json:"description,omitempty"`
	Streams      []string        `json:"streams,omitempty"`
	When         whenJSON        `json:"when"`
	Scope        *scopeJSON      `json:"scope,omitempty"`
	Then         thenJSON        `json:"then"`
	Retry        json.RawMessage `json:"retry,omitempty"`
	Ordering     json.RawMessage `json:"ordering,omitempty"`
	OnDeadLetter json.RawMessage `json:"on_dead_letter,omitempty"`
	Start        json.RawMessage `json:"start,omitempty"`
	Timeout      json.RawMessage `json:"timeout,omitempty"`
	Enabled      json.RawMessage `json:"enabled,omitempty"`
}

type whenJSON struct {
	Filter   filterJSON    `json:"filter"`
	Dedupe   any           `json:"dedupe,omitempty"`
	Pattern  *patternJSON  `json:"pattern,omitempty"`
	Throttle *throttleJSON `json:"throttle,omitempty"`
}

type filterJSON struct {
	Kind  string   `json:"kind"`
	Types []string `json:"types"`
}

type patternJSON struct {
	Kind     patternKind `json:"kind"`
	AtLeast  int         `json:"at_least,omitempty"`
	Within   string      `json:"within,omitempty"`
	FromSave bool        `json:"from_save,omitempty"`
}

type throttleJSON struct {
	AtMost int    `json:"at_most"`
	Per    string `json:"per"`
}

type scopeJSON struct {
	Fields []string `json:"fields"`
}

type thenJSON struct {
	Action string          `json:"action"`
	Params json.RawMessage `json:"params,omitempty"`
}

// parseRule returns the form's view of a rule and the complete document. It fails if
// text is invalid or the form cannot represent it.
func parseRule(text string) (o simpleRule, base ruleJSON, ok bool) {
	if !unmarshalStrict([]byte(text), &base) {
		return simpleRule{}, ruleJSON{}, false
	}
	w := base.When
	if w.Filter.Kind != "on" || w.Dedupe != nil || !commaSafe(w.Filter.Types) || !commaSafe(base.Streams) {
		return simpleRule{}, ruleJSON{}, false
	}
	o = simpleRule{
		name:    base.Name,
		streams: base.Streams,
		types:   w.Filter.Types,
		pattern: patternEach,
		action:  base.Then.Action,
	}
	if p := w.Pattern; p != nil {
		o.pattern, o.times, o.fromSave = p.Kind, p.AtLeast, p.FromSave
		if o.within, ok = parsePeriod(p.Within); !ok && p.Kind != patternEach {
			return simpleRule{}, ruleJSON{}, false
		}
	}
	if t := w.Throttle; t != nil {
		if o.cooldown, ok = parsePeriod(t.Per); !ok || t.AtMost != 1 {
			return simpleRule{}, ruleJSON{}, false
		}
	}
	if base.Scope != nil && len(base.Scope.Fields) > 0 {
		o.groupBy = base.Scope.Fields[0]
		if len(base.Scope.Fields) > 1 {
			return simpleRule{}, ruleJSON{}, false
		}
	}
	o.params, ok = paramsOf(base.Then)
	return o, base, ok && slices.Contains([]patternKind{patternEach, patternCount, patternAbsence}, o.pattern)
}

// commaSafe reports whether names survive a round trip through a comma-separated list.
func commaSafe(names []string) bool {
	return !slices.ContainsFunc(names, func(s string) bool { return s == "" || s != strings.TrimSpace(s) || strings.Contains(s, ",") })
}

// paramNames lists each action's parameters in form order. For actionPublish they are
// fields of the event.
var paramNames = map[string][]string{
	actionNotify:  {"title", "text"},
	actionWebhook: {"url"},
	actionPublish: {"type", "message"},
}

// paramsOf returns an action's parameters if the form supports all of them.
func paramsOf(then thenJSON) (map[string]string, bool) {
	names, ok := paramNames[then.Action]
	if !ok {
		return nil, false
	}
	raw := then.Params
	if then.Action == actionPublish {
		var wrapper struct {
			Event json.RawMessage `json:"event"`
		}
		if !unmarshalStrict(raw, &wrapper) {
			return nil, false
		}
		raw = wrapper.Event
	}
	params := make(map[string]string)
	if len(raw) > 0 && json.Unmarshal(raw, &params) != nil {
		return nil, false
	}
	for name := range params {
		if !slices.Contains(names, name) {
			return nil, false
		}
	}
	return params, true
}

// unmarshalStrict decodes one JSON value. It fails on unknown fields and trailing data.
func unmarshalStrict(text []byte, into any) bool {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if d.Decode(into) != nil {
		return false
	}
	_, err := d.Token()
	return errors.Is(err, io.EOF)
}

func (r simpleRule) definitionName() string { return r.name }

// marshal returns the source of base with the form's fields replaced.
func (r simpleRule) marshal(base ruleJSON) string {
	base.Name, base.Streams = r.name, r.streams
	base.When = whenJSON{Filter: filterJSON{Kind: "on", Types: append([]string{}, r.types...)}}
	switch r.pattern {
	case patternCount:
		base.When.Pattern = &patternJSON{Kind: r.pattern, AtLeast: r.times, Within: r.within.String()}
	case patternAbsence:
		base.When.Pattern = &patternJSON{Kind: r.pattern, Within: r.within.String(), FromSave: r.fromSave}
	}
	if r.cooldown != (period{}) {
		base.When.Throttle = &throttleJSON{AtMost: 1, Per: r.cooldown.String()}
	}
	base.Scope = nil
	if r.groupBy != "" {
		base.Scope = &scopeJSON{Fields: []string{r.groupBy}}
	}
	base.Then = thenJSON{Action: r.action, Params: r.marshalParams()}
	return marshalIndent(base)
}

func (r simpleRule) marshalParams() json.RawMessage {
	var members []string
	for i, name := range paramNames[r.action] {
		if text := r.params[name]; i == 0 || text != "" { // the first parameter is required
			members = append(members, marshalIndent(name)+":"+marshalIndent(text))
		}
	}
	params := "{" + strings.Join(members, ",") + "}"
	if r.action == actionPublish {
		params = `{"event":` + params + "}"
	}
	return json.RawMessage(params)
}

// marshalIndent encodes value as indented JSON without HTML escaping.
func marshalIndent(value any) string {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(value); err != nil {
		return "" // cannot happen for the types in this package
	}
	return text.String()
}
