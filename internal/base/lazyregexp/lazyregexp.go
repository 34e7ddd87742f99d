// Package lazyregexp compiles patterns at their first use, so that commands start faster.
package lazyregexp

import (
	"regexp"
	"sync"
	"testing"
)

// Regexp returns a compiled pattern.
type Regexp func() *regexp.Regexp

// New is like [regexp.MustCompile]. In a test it compiles at once, so that an invalid pattern
// panics even if the test does not use it.
func New(pattern string) Regexp {
	compile := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
	if testing.Testing() {
		compile()
	}
	return compile
}
