// Package windowtest tests the built window on a virtual display, by mouse and keyboard.
// Tests find controls by their text, with OCR, so they should name whole, distinct phrases.
// Tests with their own network namespace run in parallel, because each step waits for the
// display to settle.
//
// To save a screenshot of each step in an existing folder:
//
//	make build-tested
//	HEARTH_TEST_ALL=1 HEARTH_BIN=$PWD/.cache/tested/hearth go test ./app/internal/windowtest -run Pair -shots /tmp/steps -theme dark -small
package windowtest
