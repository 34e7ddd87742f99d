// Package rules parses and evaluates automation rules and schedules. It is pure: a rule,
// its state and an envelope determine the next state and the firings. Time comes from the
// envelopes; the package reads no clock.
//
// The model follows reflexr.v1. [Rule.Evaluate] passes an envelope through filter,
// dedupe, pattern and throttle, using the state of its scope. Windows are half-open: an
// event exactly one window old is outside. The size of a rule and its cost per event are
// limited. Exceeding the cost fails that rule for that event.
//
// [Parse] reads a rule from JSON, [FromYAML] converts YAML to JSON, and
// [Rule.MarshalJSON] writes a rule with all defaults. [Schedule] computes tick times,
// including across daylight saving changes.
package rules
