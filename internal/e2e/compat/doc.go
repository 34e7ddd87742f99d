// Package compat tests the current program against a released one.
//
// For every release, the data that the release wrote opens whole. These tests run the release to
// write the data and to report what it stored. For the newest release only, the commands, flags and
// JSON output keep working, and the two programs share streams and folders.
//
// The package contains only tests. "make compat" runs them for each release. It passes the folders
// with the executables and the JavaScript client in HEARTH_RELEASED and HEARTH_CURRENT, and the newest
// release's commit in HEARTH_NEWEST.
package compat
