package ruleeditor

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
)

// timedJSON is the source form of a timed rule: a rule that matches the ticks of the
// schedule with the same name. Nothing else links the two.
type timedJSON struct {
	Schedules [1]jsontext.Value `json:"schedules"`
	Rules     [1]jsontext.Value `json:"rules"`
}

func joinTimed(rule, schedule string) string {
	return indent(timedJSON{Rules: [1]jsontext.Value{[]byte(rule)}, Schedules: [1]jsontext.Value{[]byte(schedule)}})
}

// tickFilter returns the filter for the ticks of a schedule.
func tickFilter(name string) jsontext.Value {
	return marshalFilter([]string{"tick"}, new(condition{field: "schedule", op: opEqual, value: string(encode(name))}).marshal())
}

func marshalTimedRule(doc ruleJSON, schedule simpleSchedule) string {
	schedule.name = doc.Name
	_, doc.Streams = splitStreams(schedule.streams)
	doc.When.Filter = tickFilter(doc.Name)
	return joinTimed(indent(doc), schedule.marshal())
}

// parseTimedRule is the inverse of marshalTimedRule.
func parseTimedRule(space, text string) (*simpleRule, bool) {
	var doc timedJSON
	if !decode([]byte(text), &doc) {
		return nil, false
	}
	r, ruleOK := parseEventRule(space, doc.Rules[0])
	s, scheduleOK := parseSchedule(space, string(doc.Schedules[0]))
	if !ruleOK || !scheduleOK || r.name != s.name || r.streams != s.streams ||
		r.trigger != triggerEach || r.groupBy != "" || r.cooldown != "" ||
		!slices.Equal(marshalFilter(splitNames(r.types), r.filterTests()...), tickFilter(r.name)) {
		return nil, false
	}
	r.trigger, r.schedule, r.types, r.conditions = triggerTime, *s, "", nil
	return r, true
}

// isTimed reports whether a stored rule is a timed rule, whatever its action.
func isTimed(r admin.Rule) bool {
	var doc ruleJSON
	return json.Unmarshal([]byte(r.Text), &doc) == nil && slices.Equal(encode(doc.When.Filter), tickFilter(r.Name))
}

// scheduleText returns the source of a schedule, or "" if it does not exist.
func scheduleText(ctx context.Context, a admin.Automations, ref admin.RuleRef) (string, error) {
	all, err := a.Schedules(ctx)
	if i := slices.IndexFunc(all, func(s admin.Schedule) bool { return format.ScheduleRef(s) == ref }); i >= 0 {
		return all[i].Text, nil
	}
	return "", err
}

// Load returns a rule for [Rule.Edit]. The text of a timed rule includes its schedule.
func Load(ctx context.Context, a admin.Automations, ref admin.RuleRef) (admin.Rule, error) {
	r, err := a.Rule(ctx, ref)
	if err != nil || !isTimed(r) {
		return r, err
	}
	schedule, err := scheduleText(ctx, a, ref)
	if schedule != "" {
		r.Text = joinTimed(r.Text, schedule)
	}
	return r, err
}

// Archive archives a rule. It also deletes the schedule of a timed rule, unless another
// rule uses it.
func Archive(ctx context.Context, a admin.Automations, ref admin.RuleRef) error {
	r, err := a.Rule(ctx, ref)
	if err != nil {
		return err
	}
	if err := a.ArchiveRule(ctx, ref); err != nil || !isTimed(r) {
		return err
	}
	return dropUnusedSchedule(ctx, a, r)
}

// putRule saves text, which is expected to define ref. It refuses to overwrite an unrelated
// schedule, and deletes the schedule of a rule that is no longer timed.
func putRule(ctx context.Context, a admin.Automations, ref admin.RuleRef, text string) (admin.RuleRef, error) {
	var old admin.Rule
	if ref.Name != "" {
		old, _ = a.Rule(ctx, ref) // the rule may be new, and PutRule reports other errors
	}
	if _, timed := parseTimedRule(ref.Space, text); timed && !isTimed(old) {
		schedule, err := scheduleText(ctx, a, ref)
		if err != nil {
			return ref, err
		}
		if schedule != "" {
			return ref, &admin.TextError{Mistakes: mistakes{{Place: "name", Reason: "A schedule with this name already exists. Choose another name."}}}
		}
	}
	saved, err := a.PutRule(ctx, admin.StreamRef{Space: ref.Space}, text)
	if err == nil && isTimed(old) && !isTimed(saved) {
		err = dropUnusedSchedule(ctx, a, old)
	}
	return saved.RuleRef, err
}

// dropUnusedSchedule deletes the schedule of a former timed rule, unless a rule in one of
// its streams may match its ticks.
func dropUnusedSchedule(ctx context.Context, a admin.Automations, former admin.Rule) error {
	used, err := ticksUsed(ctx, a, former)
	if err == nil && !used {
		err = a.DropSchedule(ctx, former.Space, former.Name)
	}
	if err != nil && !errors.Is(err, admin.ErrNotFound) {
		return fmt.Errorf("the rule was changed, but its schedule was not deleted: %w", err)
	}
	return nil
}

// ticksUsed errs toward true: it counts every rule whose condition mentions ticks or
// schedules, except other timed rules.
func ticksUsed(ctx context.Context, a admin.Automations, former admin.Rule) (bool, error) {
	shared := func(s admin.RuleInStream) bool {
		return slices.ContainsFunc(former.Streams, func(f admin.RuleInStream) bool { return f.Stream == s.Stream })
	}
	all, err := a.Rules(ctx)
	for _, r := range all {
		if r.Space != former.Space || !slices.ContainsFunc(r.Streams, shared) {
			continue
		}
		if r, err = a.Rule(ctx, r.RuleRef); err != nil {
			return false, err
		}
		var doc ruleJSON
		if err := json.Unmarshal([]byte(r.Text), &doc); err != nil {
			return false, err
		}
		filter := string(doc.When.Filter)
		if (r.Name == former.Name || !isTimed(r)) && (strings.Contains(filter, "tick") || strings.Contains(filter, "schedule")) {
			return true, nil
		}
	}
	return false, err
}
