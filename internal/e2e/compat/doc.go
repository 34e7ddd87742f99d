// Package compat tests the current program against a released one: data that the release
// wrote opens whole, its commands, flags and JSON output keep working, and the two
// programs work together.
//
// The package contains only tests. "make compat" runs them for each release, and passes
// the folders with the executables and the JavaScript client in HEARTH_RELEASED and HEARTH_CURRENT.
package compat
