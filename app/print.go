package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/dustin/go-humanize"
)

// columnGap is the number of spaces between table columns.
const columnGap = 2

// printList prints list as JSON or as a table. Instead of an empty table it prints empty.
func printList[T any](out io.Writer, asJSON bool, list []T, empty, header string, row func(t io.Writer, item T)) error {
	if asJSON {
		return printJSON(out, list)
	}
	if len(list) == 0 {
		_, err := fmt.Fprintln(out, empty)
		return err
	}
	t := tabwriter.NewWriter(out, 0, 0, columnGap, ' ', 0)
	fmt.Fprintln(t, header)
	for _, item := range list {
		row(t, item)
	}
	return t.Flush()
}

// printable removes non-printable characters, so that untrusted text cannot control the
// terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text)
}

// formatSize formats a byte count in SI units.
func formatSize(bytes uint64) string { return humanize.Bytes(bytes) }

// formatTime formats t in local time, or returns "-" for the zero time.
func formatTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format(time.DateTime)
}

// plural formats n with the singular or plural noun.
func plural(n uint64, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
