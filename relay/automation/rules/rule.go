package rules

// Rule runs an action when events in a stream meet a condition. [Parse] returns one with
// all defaults applied.
type Rule struct {
	Name         string
	Description  string
	Streams      []string // streams to evaluate; nil means the stream it was installed through
	When         When
	Scope        Scope
	Then         Action
	Retry        Retry
	Ordering     string    // OrderScope or OrderNone
	OnDeadLetter string    // Continue or Block
	Start        string    // StartNow or StartBeginning
	Timeout      *Duration // per attempt; nil selects the default
	MaxAge       Duration  // a run expires this long after its cause; 0 means never
	Enabled      bool

	// SafeToRepeat allows repeating a request that got no response; see repeat.go. Nil allows it too.
	SafeToRepeat *bool

	// StrictOnce makes a false in SafeToRepeat hold for every trigger, and for the status 504.
	StrictOnce bool

	// Warnings lists values that are valid but probably mistakes.
	Warnings []FieldError

	// Terms selects the words of the warnings, and of what an evaluation or a [Tally] reports.
	Terms Terms

	faults      []FieldError // the Warnings for which a new or changed rule is refused
	types       typeSet      // the event types that the rule can match
	outline     Filter       // of the filter of a state or an absence; see the function outline
	needsFields bool         // the filter cannot match an event without fields
	ofJob       bool         // it watches a job, so its fields and senders cause no warning
}

// Values of Rule.Ordering.
const (
	OrderScope = "scope" // runs of a scope execute one at a time, in firing order
	OrderNone  = "none"  // runs execute in any order
)

// Values of Rule.OnDeadLetter, which decides whether a dead letter blocks later runs in
// its scope.
const (
	Continue = "continue"
	Block    = "block"
)

// Values of Rule.Start, which decides where a new rule starts in an existing stream.
const (
	StartNow       = "now"
	StartBeginning = "beginning"
)

// When is the condition of a rule. Its stages apply in field order.
type When struct {
	Filter   Filter
	Dedupe   *Dedupe // optional
	Pattern  Pattern
	Throttle *Throttle // optional
}

// filters returns the filter, and those of the pattern.
func (w When) filters() []Filter {
	filters := []Filter{w.Filter}
	switch p := w.Pattern.(type) {
	case Sequence:
		filters = append(filters, p.Steps...)
	case StatePattern:
		filters = append(filters, p.Is)
		if p.Until != nil {
			filters = append(filters, p.Until)
		}
	}
	return filters
}

// Filter selects envelopes. It is one of [On], [Where], [All], [Any], [Not] and [CEL].
type Filter interface {
	matches(e *Envelope) (bool, error)
	test(e *Envelope) (truth, error) // like matches, but a missing or unsuitable value is unknown
	types() typeSet                  // a superset of the types that can match
	canonical() record
}

// Dedupe drops an envelope whose key was first seen within the window.
type Dedupe struct {
	Key    []string // field paths; a missing field counts as null
	Within Duration
}

// Pattern decides when matching envelopes fire the rule. It is one of [Each], [Count],
// [Sequence], [Absence] and [StatePattern].
type Pattern interface {
	canonical() record
}

type (
	// Each fires for each envelope.
	Each struct{}

	// Count fires when AtLeast envelopes arrive within the window, then starts over.
	Count struct {
		AtLeast int
		Within  Duration
	}

	// Sequence fires when its steps match in order, within a window that starts at the
	// first step.
	Sequence struct {
		Steps  []Filter
		Within Duration
	}

	// Absence fires when a match is not followed by another within the window.
	Absence struct {
		Within Duration

		// FromSave starts the window when the rule is saved if no event has matched yet.
		// The caller of Evaluate stores that first deadline, as a state without members.
		FromSave bool

		// Grace postpones near deadlines after downtime, which FromSave does too.
		Grace bool

		// WatchTypes is like FromSave for each type that the filter lists, in a rule whose scope
		// is the type. Nil means false.
		WatchTypes *bool
	}
)

// Throttle allows AtMost firings in any window of length Per and drops the rest.
type Throttle struct {
	AtMost int
	Per    Duration
}

// Scope lists the fields that partition envelopes. Each combination of values has
// separate state.
type Scope struct {
	Fields []string
}

// Action names the action to run. The action validates its own parameters.
type Action struct {
	Name   string
	Params Object
}

// Retry is the retry policy of a run. The delay starts at Backoff and grows by the factor
// Multiplier, up to MaxBackoff.
type Retry struct {
	MaxAttempts int
	Backoff     Duration
	Multiplier  float64
	MaxBackoff  Duration
}

// FiresEnds reports whether r is a state rule that fires when a state ends.
func (r *Rule) FiresEnds() bool {
	p, isState := r.When.Pattern.(StatePattern)
	return isState && p.Fire != FireStart
}

// SetsRetry reports whether the rule's retry policy differs from the default. Rules are
// stored with their defaults, so one that spells them out does not count.
func (r *Rule) SetsRetry() bool { return r.Retry != defaults().Retry }

// isSet reports whether an optional flag is true.
func isSet(flag *bool) bool { return flag != nil && *flag }

// defaults returns a rule with the default for every optional field.
func defaults() Rule {
	return Rule{
		When:     When{Pattern: Each{}},
		Then:     Action{Params: Object{}},
		Retry:    Retry{MaxAttempts: 5, Backoff: Second, Multiplier: 2, MaxBackoff: 5 * Minute},
		Ordering: OrderScope, OnDeadLetter: Continue, Start: StartNow, Enabled: true,
	}
}
