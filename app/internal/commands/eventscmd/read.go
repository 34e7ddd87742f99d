package eventscmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/internal/series"
	"hearth/relay/browse"
)

// readGCPercent is twice Go's default. A read passes a whole stream through a heap of a few
// megabytes, and would spend a fifth of its time on collections.
const readGCPercent = 200

// Read is the "hearth read" command.
type Read struct {
	connectFlags
	Stream         string       `arg:"" name:"stream" help:"Stream to read."`
	Search         []string     `help:"Print only entries that match all these terms: words, quoted phrases, or fields as in 'room=attic celsius>30'." placeholder:"TERMS" sep:"none" xor:"filter"`
	Match          []string     `help:"Like --search, but with words only." placeholder:"WORDS" sep:"none" xor:"filter"`
	Since          *timeFlag    `help:"Start at this time, such as 15:00, yesterday, 2026-12-28 or 2h." placeholder:"TIME"`
	Until          *timeFlag    `help:"End at this time. A day includes all of it." placeholder:"TIME" xor:"endless,resumed"`
	After          *string      `help:"Start after this position." placeholder:"N"`
	Last           *uint        `help:"Print only the last N of the existing matches." placeholder:"N" xor:"counted"`
	LatestBy       []string     `help:"After the search, print only the newest match of each value of this field, such as room." placeholder:"FIELD" sep:"none" xor:"live,stored"`
	Stats          []string     `help:"Print the count, lowest, highest and both means of this field's values." placeholder:"FIELD" sep:"none" xor:"live,stored,counted"`
	Changes        []string     `help:"After the search, print only the matches that change this field's value, and how long each value lasted." placeholder:"FIELD" sep:"none" xor:"live,stored,counted"`
	GroupBy        []string     `help:"With --stats or --changes, treat each value of this field apart." placeholder:"FIELD" sep:"none"`
	Per            *series.Unit `help:"With --stats, print a row for each hour, day or month of local time." placeholder:"UNIT" enum:"hour,day,month"`
	Follow         bool         `help:"Wait for new entries, and print them as they arrive." xor:"endless,columns,live"`
	CursorFile     *string      `help:"Start after the cursor in this file, and save the new cursor there." type:"path" placeholder:"FILE" xor:"resumed,stored"`
	PassphraseFile string       `help:"File whose first line is the passphrase of an encrypted stream (default: a prompt)." type:"path" placeholder:"FILE"`
	JSON           bool         `help:"Print JSON lines with position, time and writer." xor:"format"`
	CSV            bool         `help:"Print CSV with one column for each field." xor:"format,columns"`
	Columns        []string     `help:"With --csv, print only these fields after the four fixed columns, as in temperature,battery." placeholder:"FIELDS" sep:"none"`

	passphrase string // from PassphraseFile
}

// timeFlag is text for [input.Time].
type timeFlag string

// Decode implements [kong.MapperValue]. It accepts a value such as -1h, which looks like a flag.
func (f *timeFlag) Decode(ctx *kong.DecodeContext) error {
	token := ctx.Scan.Pop()
	if token.IsEOL() || strings.HasPrefix(token.String(), "--") {
		return errors.New("missing value")
	}

	*f = timeFlag(token.String())
	return nil
}

// Help returns the detailed help text.
func (Read) Help() string {
	return `Prints the content of each entry or event on a line, oldest first. In a pipe or file the bytes are exact, so use --json if entries can contain line breaks. At a terminal, control characters are escaped. An encrypted stream is decrypted and searched on this computer.

With --cursor-file, each run continues where the previous run ended. --last, --since and --after apply only if the file is missing. A kill can repeat entries or cut the last line short, but skips none in an output file. With --follow, the file is created only once the stream exists, so leave out those three flags if a job must see all of a new stream.

Input: a time is 15:00, yesterday 15:00, 2026-12-28, RFC 3339, an age such as 2h, @1798603335, or the English output of date. --since and --until include their own time.

Output: --json marks an entry that it cannot show with the "state" encrypted, stream key or unreadable, and gives binary content in "base64". --csv writes UTF-8 with a byte order mark and a header, so give each run its own file. Text is in the column "value", binary content in "base64", and an entry with a field that has no column in "whole content". --columns takes up to 100 fields, named as in a search. A missing value is blank. With --stats, a row has group, period, count, min, max, mean, time_mean, seconds and skipped. "mean" is the mean of the reports, and "time_mean" weighs each value by how long it lasted. With --changes, "lasted" holds the seconds until the next change or the end of the period, and "cut" names the edges of the period that cut them. The command refuses a short name that would mix two fields in a column, a group or a row.

Warning: the cursor passes an entry as soon as a pipe has taken it. If the next program stops, the next run skips the entries that it had not processed. The manual shows a job that skips nothing, also for live entries.

The exit code is 0 also if nothing matches or the output is closed. It is 1 after an error, such as a missing or corrupt stream, an invalid cursor file, or a history that a restore has changed. It is 2 for unknown or conflicting flags. An interrupted command says how far it got, and ends by the signal, or with 1 on Windows.

Examples:

  hearth read notes --passphrase-file passphrase.txt
  hearth read house --search 'room=attic celsius>30' --last 10
  hearth read house --latest-by room
  hearth read house --since yesterday --until yesterday --csv > house.csv
  hearth read mqtt --latest-by type --csv --columns temperature,battery
  hearth read house --stats celsius --group-by room --per day
  hearth read mqtt --changes contact --since yesterday --until yesterday
  hearth read log --follow --last 10
  hearth read log --cursor-file log.cursor >> log.txt`
}

// Validate checks the flags that depend on others, and the names of fields.
func (c Read) Validate() error {
	fields := slices.Concat(c.Stats, c.Changes, c.GroupBy)
	switch {
	case c.Columns != nil && c.Stats != nil:
		return errors.New("--columns and --stats can't be used together")
	case c.Columns != nil && !c.CSV:
		return errors.New("--columns needs --csv")
	case c.Per != nil && c.Stats == nil:
		return errors.New("--per needs --stats")
	case c.GroupBy != nil && c.Stats == nil && c.Changes == nil:
		return errors.New("--group-by needs --stats or --changes")
	case slices.Contains(fields, "") || max(len(c.Stats), len(c.Changes), len(c.GroupBy)) > 1:
		return errors.New("--stats, --changes and --group-by each take the name of one field")
	}

	if err := c.columns().Check(); err != nil {
		return fmt.Errorf("--columns: %w", err)
	}
	return nil
}

// columns splits the lists itself, because Kong would take an empty list for a missing flag.
func (c Read) columns() browse.Columns {
	columns := browse.Columns{Only: c.Columns != nil}
	for _, list := range c.Columns {
		for name := range strings.SplitSeq(list, ",") {
			columns.Names = append(columns.Names, strings.TrimSpace(name))
		}
	}
	return columns
}

// Run prints the selected entries.
func (c Read) Run(ctx context.Context, out io.Writer, cli *kong.Context) error {
	if c.CursorFile != nil && (*c.CursorFile == "" || *c.CursorFile == "-") {
		return errors.New("--cursor-file needs the name of a file")
	}
	q, err := c.query(time.Now())
	if err != nil {
		return err
	}

	p := c.newPrinter(out, cli.Stderr)
	c.checkOutput(p)
	q.Skipped = p.warnSkipped
	q.Warn = p.warnOnce
	if hint := browse.SearchWarning(q.Search); hint != "" {
		p.warnf("%s", hint)
	}
	if term := browse.UnfinishedTerm(q.Search); term != "" {
		p.warnf("%s has no value, so only its name is searched", escape.TerminalLine(term))
	}
	if browse.HasQuotedName(q.Text) {
		p.warnf("--match finds each word anywhere in an entry; use --search for a field with exactly that value")
	}
	if slices.ContainsFunc(c.LatestBy, func(field string) bool { return field != q.LatestBy }) {
		p.warnf("--latest-by takes one field, so only %s is used; select a value of another field with --search", escape.Quote(q.LatestBy))
	}

	relay, err := c.connect(ctx)
	if err == nil {
		defer relay.Close()
		err = terminal.PrintUntilClosed(ctx, out, c.Follow, func(ctx context.Context) error { return c.read(ctx, relay, p, q) })
	}
	if err != nil && ctx.Err() != nil {
		return p.interrupted()
	}
	return err
}

func (c Read) read(ctx context.Context, relay *attach.Client, p *printer, q browse.Query) (err error) {
	if c.PassphraseFile != "" {
		c.passphrase, err = terminal.ReadSecret(c.PassphraseFile)
		if err != nil {
			return err
		}
	}
	if c.Follow || c.CursorFile != nil {
		t := &tail{command: c, relay: relay, printer: p, query: q}
		return t.run(ctx)
	}

	reader, head, err := openReader(ctx, relay, c.Stream)
	if err != nil {
		return err
	}

	reader, err = c.unlock(ctx, reader)
	if err != nil {
		return err
	}
	selected, err := c.selectRange(ctx, p, reader, q, head)
	if err != nil {
		return err
	}

	if !reader.Unlocked() && os.Getenv("GOGC") == "" { // unlocking leaves a large heap
		debug.SetGCPercent(readGCPercent)
	}
	if c.Stats != nil {
		err = p.printStats(ctx, reader, selected, c.Stats[0])
	} else {
		err = p.printAll(ctx, reader, selected)
	}
	if err != nil {
		return err
	}

	lacksGroups := c.GroupBy != nil && p.records > 0 && reader.LacksMatches(ctx, q, q.LatestBy)
	if lacksGroups && !reader.LacksMatches(ctx, q, "") { // the rows may all last into the period
		p.warnf("no match has the field %s, so all matches form one group", escape.Quote(q.LatestBy))
	}
	c.explainEmpty(ctx, p, reader, q)
	return nil
}

// explainEmpty names a likely slip if nothing has matched. It is silent for a job with a cursor file,
// and for --last 0, which expect no matches.
func (c Read) explainEmpty(ctx context.Context, p *printer, r *browse.Reader, q browse.Query) {
	expected := c.CursorFile != nil || c.Last != nil && *c.Last == 0
	if expected || p.records > 0 {
		return
	}

	hint := r.Hint(ctx, q)
	needsField := c.Stats != nil || q.Changes+q.LatestBy != ""
	if hint != "" && needsField && !r.LacksMatches(ctx, q, "") { // the search is not the cause
		hint = ""
	}

	field := cmp.Or(strings.Join(c.Stats, ""), q.Changes, q.LatestBy)
	switch {
	case hint == "" && needsField && r.HasPair(ctx, q, field):
		p.warnf("%s is in name=value pairs of a text, which only --search reads; numbers, changes and groups need JSON or CBOR", escape.Quote(field))
	case hint != "" && hint != browse.SearchWarning(q.Search):
		p.warnf("nothing matches. %s", hint)
	case hint == "" && c.Stats != nil:
		p.warnf("nothing matches, or no match has a number or a state such as on or off in the field %s", escape.Quote(field))
	case hint == "" && q.Changes+q.LatestBy != "":
		p.warnf("nothing matches, or no match has a value in the field %s; a list or an object is not a value", escape.Quote(field))
	}
}

func (c Read) query(now time.Time) (browse.Query, error) {
	q := browse.Query{Search: browse.JoinSearches(c.Search), Text: strings.Join(c.Match, " "), Parallel: true, ShortNames: true}
	if c.Changes != nil {
		q.Changes = c.Changes[0]
	}
	if c.GroupBy != nil {
		q.LatestBy = c.GroupBy[0]
	}
	if c.Per != nil {
		q.Per = *c.Per
	}
	if len(c.LatestBy) > 0 {
		q.LatestBy = c.LatestBy[len(c.LatestBy)-1]
		if q.LatestBy == "" {
			return q, errors.New("--latest-by needs the name of a field")
		}
	}

	if c.After != nil {
		position, err := input.Position(*c.After)
		if err != nil {
			return q, fmt.Errorf("--after: %w", err)
		}
		q.After = position
	}

	if c.Since != nil {
		period, err := input.Time(string(*c.Since), now)
		if err != nil {
			return q, fmt.Errorf("--since: %w", err)
		}
		q.Since = period.Start
	}

	if c.Until != nil {
		period, err := input.Time(string(*c.Until), now)
		if err != nil {
			return q, fmt.Errorf("--until: %w", err)
		}
		q.Until = input.EndOfSecond(period.End)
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
	return unlockWith(ctx, r, c.passphrase)
}

// selectRange applies --last to q, and warns of a start that no entry can have reached.
func (c Read) selectRange(ctx context.Context, p *printer, r *browse.Reader, q browse.Query, head uint64) (browse.Query, error) {
	if q.After > head {
		p.warnf("stream %s ends at %d, before position %d; a restore may have changed its history", escape.Quote(c.Stream), head, q.After)
	}
	if q.Since.After(time.Now()) {
		p.warnf("--since (%s) is in the future", terminal.FormatTime(q.Since))
	}

	if c.Last == nil {
		return q, nil
	}
	return narrowToLast(ctx, r, q, head, *c.Last)
}

// narrowToLast returns q with the range that holds its last n readable matches.
func narrowToLast(ctx context.Context, r *browse.Reader, q browse.Query, head uint64, n uint) (browse.Query, error) {
	hasPeriod := !q.Since.IsZero() || !q.Until.IsZero()
	filtered := hasPeriod || q.Search+q.Text+q.LatestBy != ""
	if !filtered && !r.Unlocked() { // every position counts
		q.After = max(q.After, head-min(head, uint64(n)))
		q.Before = head + 1
		return q, nil
	}

	search := q
	search.Backward = true
	search.Preview = true

	const empty = 1 // no position precedes it
	q.Before = empty
	for n > 0 {
		// A key entry or an unreadable entry takes a place within the limit, and causes another round.
		if !filtered {
			search.Limit = int(min(n, math.MaxInt32))
		}

		found := 0
		for record, err := range r.Records(ctx, search, nil) {
			if err != nil {
				return q, err
			}
			found++
			q.After = record.Position - 1
			q.Before = max(q.Before, record.Position+1)

			if !r.Unlocked() || record.State == browse.Decrypted {
				n--
			}
			if n == 0 {
				break
			}
		}

		if filtered || found < search.Limit {
			break
		}
		search.Before = q.After + 1
	}
	return q, nil
}
