package rules

import (
	"fmt"
	"regexp"
	"regexp/syntax"
)

const (
	// maxProgram limits the instructions of a compiled regular expression. Typical ones
	// have a few dozen, but x{1000} has a thousand.
	maxProgram = 1000

	// maxSearch limits the cost of all searches of one rule for one event, because
	// clients control the input size. The cost is input bytes times instructions, RE2's
	// worst case. The limit amounts to a few hundred milliseconds.
	maxSearch = 1 << 24
)

// limitedRegexp is an RE2 regular expression with a known cost.
type limitedRegexp struct {
	expression *regexp.Regexp
	size       int // in instructions
}

// compileRegexp compiles a regular expression. Its errors can be shown to users.
func compileRegexp(text string) (*limitedRegexp, error) {
	tree, err := syntax.Parse(text, syntax.Perl)
	if err != nil {
		return nil, fmt.Errorf("invalid RE2 regular expression: %w", err)
	}
	size := estimateSize(tree)
	if size > maxProgram {
		return nil, fmt.Errorf("regular expression is too large: size %d with repetitions expanded, limit %d", size, maxProgram)
	}
	expression, err := regexp.Compile(text)
	return &limitedRegexp{expression, size}, err
}

// estimateSize estimates the instruction count of e without compiling it.
func estimateSize(e *syntax.Regexp) int {
	n := 1 + len(e.Rune)
	if e.Op == syntax.OpCharClass {
		n = 1
	}
	for _, part := range e.Sub {
		n += estimateSize(part)
	}
	if e.Op == syntax.OpRepeat {
		n *= max(1, e.Min, e.Max)
	}
	return n
}

// cost returns the worst-case cost of searching text.
func (p *limitedRegexp) cost(text string) int { return (len(text) + 1) * p.size }

// find reports whether text contains a match and adds the cost to spent. The error is a
// *tooLongError.
func (p *limitedRegexp) find(text string, spent *int) (bool, error) {
	*spent += p.cost(text)
	if *spent > maxSearch {
		return false, &tooLongError{len(text), maxSearch / p.size}
	}
	return p.expression.MatchString(text), nil
}

// tooLongError reports that a search would exceed maxSearch.
type tooLongError struct {
	size, limit int
}

func (e *tooLongError) Error() string {
	return fmt.Sprintf("string of %d bytes is too long to search: the limit for this regular expression is %d, reduced by the rule's other searches", e.size, e.limit)
}
