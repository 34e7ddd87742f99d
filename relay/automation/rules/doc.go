// Package rules parses and evaluates automation rules and schedules. It is pure: a rule,
// its state and an envelope determine the next state and the firings. Time comes from the
// envelopes; the package reads no clock.
//
// # Terms
//
// An envelope ([Envelope]) is an event with its position and its time in a stream.
//
// A rule ([Rule]) has a condition and an action. The condition ([When]) has four stages. The
// filter selects envelopes, dedupe drops repeated envelopes, the pattern decides when the rule
// fires, and the throttle drops firings that are too frequent.
//
// A scope is the group of envelopes that have the same values in the rule's scope fields. A
// [State] is what the rule remembers about one scope, and a [Memory] stores the states. A member
// ([Member]) is an envelope in a match that is not complete yet, or a state rule's last report.
//
// A firing ([Firing]) is one complete match. A failure ([Failure]) is an envelope that the rule
// could not evaluate. A warning ([Diagnostics]) points at a likely mistake, and changes no result.
//
// A deadline is the time at which an absence fires or a wait ends. It passes when an envelope
// with that time or a later time arrives. A grace period postpones a deadline after the relay
// was off, because no device could report meanwhile.
//
// The progress ([Progress]) is the rule's position in a stream. A reset begins a new generation,
// after an edit of the condition or for a replay. It discards the states, although absences and
// state rules can continue. A rebuild is a replay that recomputes the states silently, without
// firings. A refire is a replay that fires again.
//
// A schedule ([Schedule]) computes the times of ticks, also across daylight saving changes.
//
// # State rules
//
// A state rule has a [StatePattern], which rule files call "state". A report is an envelope
// that passes its filter. A scope is active between a start and an end. A wait is the time for
// which Is must hold before a start, or Until before an end. So a scope is in one of four phases:
// idle, starting (inactive, with a wait), active, or ending (active, with a wait).
//
// A reset carries the states of such a rule over, and two marks keep a rebuild from repeating or
// losing a firing. A scope is unfired ([State.Unfired]) if a rebuild suppressed its start. It
// owes an end ([OwedEnd]) if its start had fired before the replay began.
//
// The table lists the transitions. Is and Until are tested on a report, and a missing Until means
// that Is is false. Other input keeps the phase: a repeated report does not restart a wait, and a
// report with an unknown result is ignored. [StatePattern.Fire] selects which of the firings happen.
//
//	Phase     Input                                           Next      Fires
//
//	idle      Is is true, and For is 0                        active    start
//	idle      Is is true, and For is not 0                    starting  nothing
//	starting  Is is false                                     idle      nothing
//	starting  the deadline passes                             active    start
//	active    Until is true, and UntilFor is 0                idle      end
//	active    Until is true, and UntilFor is not 0            ending    nothing
//	ending    Until is false                                  active    nothing
//	ending    the deadline passes                             idle      end
//
//	After an edit, Retest tests the last report again. A wait keeps its beginning.
//	starting  Is is false or unknown, or the filter fails     idle      nothing
//	active    Until is true                                   ending    nothing
//	active    the filter fails, and Fire is "both"            ending    nothing
//	ending    Until is false                                  active    nothing
//
//	After a replay, the marks fire what the replay has suppressed.
//	active    unfired; Is is true, and Until is not           active    start
//	idle      owes an end; the replay is over                 idle      end
//	starting  owes an end; a report or the deadline arrives   as above  end, first
//
// A scope that owes an end and is active after the replay drops the mark, and does not repeat its
// start. If Fire is "start", an end during the replay drops the mark, so the next start is a new
// one. An unfired scope fires its end even if its start never fires.
//
// States are carried over because a state can be arbitrarily old, so recent events cannot reproduce
// it. Recomputing an active scope under an edited condition could also end it and start it again.
// A state stores its last usable report, so an edit tests one event per scope instead of scanning
// the log. An owed end is stored as a deadline, so that a crash cannot lose it. A suppressed start
// waits for the next report: firing it at once would sound the siren that skipping a backlog is meant
// to keep quiet, and never firing it would leave a fan off while a room stays humid.
//
// # Evaluation
//
// The model follows reflexr.v1. [Rule.Evaluate] passes an envelope through the stages, using the
// state of its scope. Windows are half-open: an event exactly one window old is outside. The size
// of a rule and its cost per event are limited. Exceeding the cost fails that rule for that event.
//
// [Parse] reads a rule from JSON, [Drafts] converts YAML to JSON, and [Rule.MarshalJSON] writes
// a rule with all defaults. A submitted rule also passes [Rule.Complete] and [Rule.CheckSpelling].
// Parse also reads stored rules, so its defaults never change, and it refuses nothing that a release
// has accepted. A new default belongs in Complete, and a new refusal in CheckSpelling.
// A fault is a warning that is all but certain: a stored rule keeps the warning, and a new rule is refused.
package rules
