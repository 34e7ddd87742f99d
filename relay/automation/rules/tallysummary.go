package rules

import (
	"fmt"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/input"
)

// Summary describes the counts for people. The first line has the counts, and each further line
// explains a zero. The lines can contain any text of the events.
func (t *Tally) Summary() []string {
	lines := []string{t.describeCounts()}
	if t.events == t.aboutRules && t.relevant == 0 { // as after installing a rule in a misspelled stream
		return append(lines, "The dry run found no event from a device or an app in this stream.")
	}

	if t.rule.ofJob { // its tests are for faults that may never happen
		return lines
	}

	var previous *filterTally
	for _, test := range t.unmatched() {
		line := t.describeUnmatched(test)

		// The form repeats a state's values in the filter, whose line has more of the field's values.
		repeated := previous != nil && previous.part != test.part && previous.field == test.field
		if !repeated {
			line += test.describeValues(test.reached == t.events || test.reached == t.filter.passed)
		}
		lines = append(lines, line)
		previous = test
	}
	lines = append(lines, t.describeAbsentField()...)

	p, isState := t.rule.When.Pattern.(StatePattern)
	switch {
	case !isState:
	case t.starts == 0:
		lines = append(lines, describeWait(t.rule.Terms.part(partIs), t.steps[0].passed, p.For)...)
	case t.ends == 0:
		lines = append(lines, describeWait(t.rule.Terms.part(partUntil), t.steps[1].passed-t.earlyEnds, p.UntilFor)...)
	}
	return lines
}

func (t *Tally) describeCounts() string {
	text := english.Plural(t.events, "event", "") + "; " + formatCount(t.filter.passed) + " passed the filter"
	if len(t.scopes) > 0 {
		text += ", in " + english.Plural(len(t.scopes), t.rule.Terms.pick("scope", "group"), "")
	}
	if t.failed > 0 {
		text += "; " + formatCount(t.failed) + " failed"
	}

	if _, isState := t.rule.When.Pattern.(StatePattern); isState {
		return text + "; " + english.Plural(t.starts, "start", "") + ", " + english.Plural(t.ends, "end", "")
	}
	return text + "; " + english.Plural(t.fired, "firing", "")
}

// describeUnmatched names a test that no event has passed.
func (t *Tally) describeUnmatched(test *filterTally) string {
	p, _ := t.rule.When.Pattern.(StatePattern)
	_, byType := test.filter.(On)

	switch {
	case test.part == partFilter && byType && test.reached == t.events:
		return "No event has the type " + formatAlternatives(test.unseen) + "."
	case test.part == partFilter:
		return "No event passed the test that " + test.describe() + "."
	case test.part == partUntil && p.Until == nil:
		return t.rule.Terms.pick(`No event would end the state, because none failed "is".`, "No event would end the condition, because none failed the start.")
	case test.passed > 0 || !slices.Contains(t.steps, test):
		return fmt.Sprintf("No event passed the test in %s that %s.", t.rule.Terms.part(test.part), test.describe())
	}
	return fmt.Sprintf("No event matched %s.", t.rule.Terms.part(test.part))
}

// describeValues returns a space and a sentence about the events that have reached a test.
// If counted is set, the first line of the summary has their number.
func (t *filterTally) describeValues(counted bool) string {
	if t.field == "" {
		return " " + english.Plural(t.reached, "event", "") + " reached this test."
	}

	var parts []string
	others := t.reached
	add := func(value string, events int) {
		if events > 0 {
			parts = append(parts, value+" ("+formatCount(events)+")")
			others -= events
		}
	}

	// Five of many readings say less than their range.
	v := &t.values
	areReadings := len(v.counts) > maxAlternatives && 2*v.numbers > t.reached-v.missing
	if areReadings && len(t.unseen) == 0 {
		add(v.describeRange(), v.numbers)
		v = v.withoutNumbers()
	}
	for _, c := range v.closest(t.unseen) {
		add(c.Value, c.Events)
	}
	add("missing", t.values.missing)
	add("something else", others)

	events := "those " + formatCount(t.reached)
	if !counted || t.reached == 1 {
		events = "the " + english.Plural(t.reached, "event", "") + " that reached this test"
	}
	return fmt.Sprintf(" In %s, %s was %s.", events, t.field, english.WordSeries(parts, "or"))
}

// describeWait explains why the events that passed is or until have not changed the state.
func describeWait(part string, events int, wait Duration) []string {
	if events == 0 || wait == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s matched %s, but no wait of %s was completed.", english.Plural(events, "event", ""), part, input.SpellDuration(wait.Time()))}
}

func formatCount(n int) string { return humanize.Comma(int64(n)) }
