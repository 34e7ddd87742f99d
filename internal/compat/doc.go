// Package compat tests the current program against the released one: data that the
// release wrote opens whole, and its commands, flags and JSON output keep working.
//
// The package contains only tests. "make compat" builds both programs and passes their
// paths in HEARTH_RELEASED and HEARTH_CURRENT.
package compat
