package eventscmd

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/internal/browse"
	"hearth/internal/escape"
	"hearth/internal/input"
)

// Read is the "hearth read" command.
type Read struct {
	remote.Flags
	Stream         string   `arg:"" name:"stream" help:"Stream to read."`
	Match          []string `help:"Print only entries with all these words, in any order and letter case." placeholder:"WORDS" sep:"none"`
	Since          *string  `help:"Start at this time, such as 15:00, yesterday, 2026-12-28 or 2h." placeholder:"TIME"`
	Until          *string  `help:"End at this time. A day includes all of it." placeholder:"TIME"`
	After          *string  `help:"Start after this position." placeholder:"N"`
	Last           *uint    `help:"Print only the last N matches." placeholder:"N"`
	PassphraseFile string   `help:"File whose first line is the passphrase of an encrypted stream (default: a prompt)." type:"path" placeholder:"FILE"`
	JSON           bool     `help:"Print JSON lines with position, time and writer." xor:"format"`
	CSV            bool     `help:"Print CSV with one column for each field." xor:"format"`
}

// Help returns the detailed help text.
func (Read) Help() string {
	return `Prints the content of each entry or event on a line, oldest first, and exits. In a pipe or file the bytes are exact, so use --json if entries can contain line breaks. At a terminal, control characters are escaped.

An encrypted stream is decrypted and searched on this computer.

Examples:

  hearth read notes --passphrase-file passphrase.txt
  hearth read house --match "attic temperature" --last 10
  hearth read house --since yesterday --until yesterday --csv > house.csv`
}

// Run prints the selected entries.
func (c Read) Run(ctx context.Context, out io.Writer) error {
	q, err := c.query(time.Now())
	if err != nil {
		return err
	}

	relay, err := c.Connect(ctx)
	if err != nil {
		return err
	}
	defer relay.Close()
	reader, release, err := openReader(ctx, relay, c.Stream)
	if err != nil {
		return err
	}
	defer release()

	reader, err = c.unlock(ctx, reader)
	if err != nil {
		return err
	}
	if c.Last != nil {
		q, err = narrowToLast(ctx, reader, q, *c.Last)
		if err != nil {
			return err
		}
	}

	signal.Ignore(syscall.SIGPIPE) // a closed output pipe is a normal way to exit
	err = c.print(ctx, out, reader, q)
	if isBrokenPipe(err) {
		return nil
	}
	return err
}

func (c Read) query(now time.Time) (browse.Query, error) {
	q := browse.Query{Text: strings.Join(c.Match, " "), Parallel: true}
	if c.After != nil {
		position, err := input.Position(*c.After)
		if err != nil {
			return q, fmt.Errorf("--after: %w", err)
		}
		q.After = position
	}

	if c.Since != nil {
		period, err := input.Time(*c.Since, now)
		if err != nil {
			return q, fmt.Errorf("--since: %w", err)
		}
		q.Since = period.Start
	}

	if c.Until != nil {
		period, err := input.Time(*c.Until, now)
		if err != nil {
			return q, fmt.Errorf("--until: %w", err)
		}
		q.Until = period.End
		if q.Until.Nanosecond() == 0 { // a time that was copied from a row includes that row
			q.Until = q.Until.Add(time.Second - time.Nanosecond)
		}
		if q.Until.Before(q.Since) {
			return q, fmt.Errorf("--until (%s) is before --since (%s)", terminal.FormatTime(q.Until), terminal.FormatTime(q.Since))
		}
	}
	return q, nil
}

// unlock returns a reader that decrypts the stream if it is encrypted.
func (c Read) unlock(ctx context.Context, r *browse.Reader) (*browse.Reader, error) {
	if c.PassphraseFile == "" {
		return unlockByPrompt(ctx, r)
	}

	passphrase, err := terminal.ReadSecret(c.PassphraseFile)
	if err != nil {
		return nil, err
	}
	return unlockWith(ctx, r, passphrase)
}

// narrowToLast returns q with the range that holds its last n readable matches.
func narrowToLast(ctx context.Context, r *browse.Reader, q browse.Query, n uint) (browse.Query, error) {
	search := q
	search.Backward = true
	search.Preview = true

	const empty = 1 // no position precedes it
	q.Before = empty
	if n == 0 {
		return q, nil
	}

	for record, err := range r.Records(ctx, search, nil) {
		if err != nil {
			return q, err
		}
		q.After = record.Position - 1
		q.Before = max(q.Before, record.Position+1)

		if !r.Unlocked() || record.State == browse.Decrypted {
			n--
		}
		if n == 0 {
			break
		}
	}
	return q, nil
}

func (c Read) print(ctx context.Context, out io.Writer, r *browse.Reader, q browse.Query) error {
	file, isFile := out.(*os.File)
	isTerminal := isFile && term.IsTerminal(int(file.Fd()))
	if !c.JSON && !c.CSV {
		return printContents(ctx, out, r, q, isTerminal)
	}

	format := browse.JSONLines
	if c.CSV {
		format = browse.CSV
	}
	if isTerminal {
		out = &escapingWriter{out: out}
	}
	_, err := r.Save(ctx, out, format, q, nil)
	return err
}

// printContents prints each match on a line, and warns of entries that the key does not open.
func printContents(ctx context.Context, out io.Writer, r *browse.Reader, q browse.Query, escaped bool) error {
	w := bufio.NewWriterSize(out, 64<<10)
	for page, err := range r.Pages(ctx, q) {
		if err != nil {
			return err
		}

		for _, record := range page.Records {
			switch {
			case r.Unlocked() && record.State == browse.StreamKey:
			case r.Unlocked() && record.State == browse.Unreadable:
				terminal.PrintWarning(os.Stderr, fmt.Sprintf("skipped entry %d, which the stream's key does not open", record.Position))
			case escaped:
				fmt.Fprintln(w, terminal.Printable(record.Text()))
			default:
				fmt.Fprintf(w, "%s\n", record.Content)
			}
		}
		if err := w.Flush(); err != nil {
			return err
		}
	}
	return nil
}

// escapingWriter writes whole lines that cannot control a terminal.
type escapingWriter struct {
	out     io.Writer
	pending []byte // an incomplete line
}

func (w *escapingWriter) Write(p []byte) (int, error) {
	w.pending = append(w.pending, p...)
	end := bytes.LastIndexByte(w.pending, '\n') + 1
	lines := strings.ReplaceAll(string(w.pending[:end]), "\r\n", "\n")
	w.pending = w.pending[end:]

	_, err := io.WriteString(w.out, escape.TerminalText(strings.TrimPrefix(lines, "\uFEFF")))
	return len(p), err
}
