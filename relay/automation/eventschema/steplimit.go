package eventschema

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

const (
	// baseSteps is the step budget of any event. It is 50 times what a schema with 100
	// properties needs, and takes well under 100 ms.
	baseSteps = 100_000

	// MaxSteps caps an event's budget, which grows by one step per byte. It takes a few
	// seconds.
	MaxSteps = 4_000_000

	// maxPatternLen limits a pattern, in bytes.
	maxPatternLen = 1 << 10

	// maxInstructions limits the total compiled size of a schema's patterns to a few MB.
	// Repeated groups turn short patterns into large programs.
	maxInstructions = 50_000

	// matchWorkPerStep is the pattern size times input length that counts as one step.
	matchWorkPerStep = 128
)

// ErrStepLimit is returned when validation exceeds an event's step budget.
var ErrStepLimit = errors.New("the event would take too long to check against its type's schema")

// stepLimiter aborts validation after too many steps. A short recursive schema can
// otherwise take exponential time.
type stepLimiter struct {
	left     int
	patterns map[string]*pattern
	size     int // total instructions of all patterns
}

func newStepLimiter() *stepLimiter { return &stepLimiter{patterns: make(map[string]*pattern)} }

// stepBudget returns the budget for an event of size bytes.
func stepBudget(size int) int { return min(baseSteps+size, MaxSteps) }

// start resets the budget for an event of size bytes.
func (l *stepLimiter) start(size int) { l.left = stepBudget(size) }

// used returns the steps taken since start.
func (l *stepLimiter) used(size int) int { return stepBudget(size) - l.left }

func (l *stepLimiter) exhausted() bool { return l.left < 0 }

// take consumes steps, or returns ErrStepLimit.
func (l *stepLimiter) take(steps int) error {
	if l.left >= 0 {
		l.left -= steps
	}
	if l.exhausted() {
		return ErrStepLimit
	}
	return nil
}

// instrument makes s consume steps whenever it is applied to a value. It uses the format
// hook, which the validator calls before it descends into subschemas.
func (l *stepLimiter) instrument(s *jsonschema.Schema) {
	fixed := 1 + len(s.Required)
	if s.Enum != nil {
		fixed += len(s.Enum.Values)
	}
	for _, names := range s.DependentRequired {
		fixed += len(names)
	}
	for _, dependency := range s.Dependencies {
		names, _ := dependency.([]string) // a subschema counts its own steps
		fixed += len(names)
	}
	s.Format = &jsonschema.Format{Name: "steps", Validate: func(v any) error {
		steps := fixed
		switch v := v.(type) {
		case map[string]any:
			steps += len(v)
		case []any:
			steps += len(v)
		}
		return l.take(steps)
	}}
}

// pattern is a regular expression that counts its steps.
type pattern struct {
	*regexp.Regexp
	limiter *stepLimiter
	size    int // in instructions
}

// compile compiles and caches an RE2 pattern. Matching is linear in both pattern and
// input size.
func (l *stepLimiter) compile(text string) (jsonschema.Regexp, error) {
	if known, ok := l.patterns[text]; ok {
		return known, nil
	}
	if len(text) > maxPatternLen {
		return nil, fmt.Errorf("pattern must be at most %d bytes", maxPatternLen)
	}
	parsed, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		return nil, fmt.Errorf("invalid RE2 pattern: %w", err)
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return nil, fmt.Errorf("invalid RE2 pattern: %w", err)
	}
	l.size += len(program.Inst)
	if l.size > maxInstructions {
		return nil, errors.New("patterns are too large after expanding repetitions")
	}
	compiled, err := regexp.Compile(text)
	if err != nil {
		return nil, fmt.Errorf("invalid RE2 pattern: %w", err)
	}
	p := &pattern{Regexp: compiled, limiter: l, size: len(program.Inst)}
	l.patterns[text] = p
	return p, nil
}

// MatchString reports whether p matches text. It returns false once the budget is
// exhausted.
func (p *pattern) MatchString(text string) bool {
	return p.limiter.take(1+len(text)*p.size/matchWorkPerStep) == nil && p.Regexp.MatchString(text)
}
