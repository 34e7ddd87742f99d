// Package terminal formats command output, progress and errors for the terminal.
package terminal

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"hearth/internal/base/escape"
)

// ColumnGap is the number of spaces between table columns.
const ColumnGap = 2

// NewTable returns a writer for left-aligned, tab-separated columns. The caller must
// flush it.
func NewTable(out io.Writer) *tabwriter.Writer {
	return tabwriter.NewWriter(out, 0, 0, ColumnGap, ' ', 0)
}

// PrintList prints list as JSON or as a table. Instead of an empty table it prints empty.
func PrintList[T any](out io.Writer, asJSON bool, list []T, empty, header string, row func(t io.Writer, item T)) error {
	if asJSON {
		return PrintJSON(out, list)
	}
	if len(list) == 0 {
		_, err := fmt.Fprintln(out, empty)
		return err
	}
	t := NewTable(out)
	fmt.Fprintln(t, header)
	for _, item := range list {
		row(t, item)
	}
	return t.Flush()
}

// Printable returns untrusted text as one line that cannot control the terminal.
func Printable(text string) string { return escape.TerminalLine(text) }

// PrintWarning prints untrusted text as a warning.
func PrintWarning(w io.Writer, text string) { fmt.Fprintln(w, "warning:", Printable(text)) }

// FormatTime formats t in local time, or returns "-" for the zero time.
func FormatTime(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return t.Local().Format(time.DateTime)
}

// jsonOptions encode like package json, but indent, and write a nil slice as [].
var jsonOptions = jsonv2.JoinOptions(
	json.DefaultOptionsV1(),
	jsontext.WithIndent("  "),
	jsonv2.FormatNilSliceAsNull(false),
)

// PrintJSON prints value as indented JSON.
func PrintJSON(out io.Writer, value any) error {
	text, err := jsonv2.Marshal(value, jsonOptions)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "%s\n", escape.TerminalJSON(text))
	return err
}

// PrintJSONLine prints value as one line of JSON.
func PrintJSONLine(out io.Writer, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "%s\n", escape.TerminalJSON(text))
	return err
}
