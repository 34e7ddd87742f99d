package eventscmd

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"

	"github.com/dustin/go-humanize/english"
	"golang.org/x/term"

	"hearth/app/internal/terminal"
	"hearth/internal/base/escape"
	"hearth/relay/browse"
)

// printer writes the output and the warnings of "hearth read", and tracks its progress.
type printer struct {
	out       *bufio.Writer
	file      *os.File // behind out, if any
	warnings  io.Writer
	json, csv bool
	columns   browse.Columns
	escaped   bool // the output is a terminal

	position atomic.Uint64 // all matches up to here are written; unused for CSV
	lines    countingWriter
	records  uint64 // matches so far
	warned   string // the last text of warnOnce

	// All entries in this range that do not open have had their warning.
	firstSkipped, lastSkipped uint64
}

func (c Read) newPrinter(out, warnings io.Writer) *printer {
	p := &printer{warnings: warnings, json: c.JSON, csv: c.CSV, columns: c.columns()}
	p.columns.Empty = p.warnEmpty
	if file, ok := out.(*os.File); ok {
		p.file = file
		p.escaped = term.IsTerminal(int(file.Fd()))
	}
	if p.escaped && (c.JSON || c.CSV) {
		out = &escapingWriter{out: out}
	}

	p.lines.out = out
	p.out = bufio.NewWriterSize(&p.lines, outputBuffer)
	return p
}

// printAll prints the matches of q.
func (p *printer) printAll(ctx context.Context, r *browse.Reader, q browse.Query) error {
	if p.csv {
		count, err := r.Save(ctx, &p.lines, browse.CSVWith(p.columns), q, nil)
		p.records += count
		return err
	}

	for page, err := range r.Pages(ctx, q) {
		if err != nil {
			return err
		}
		if err := p.printPage(r, page); err != nil {
			return err
		}
	}
	return nil
}

// printPage prints a page of r as text or JSON lines, and flushes it.
func (p *printer) printPage(r *browse.Reader, page browse.Page) error {
	for _, record := range page.Records {
		if record.Change != nil && !p.json {
			fmt.Fprintf(p.out, "%s\t%s\t", terminal.FormatTime(record.Time), cmp.Or(record.Change.String(), "-"))
		}

		switch {
		case r.Unlocked() && record.State == browse.StreamKey:
		case p.json:
			_, _ = p.out.Write(record.AppendJSON(p.out.AvailableBuffer())) // Flush returns the error
		case r.Unlocked() && record.State == browse.Unreadable:
			p.warnSkipped(record.Position)
		case p.escaped:
			fmt.Fprintln(p.out, terminal.Printable(record.Text()))
		default:
			fmt.Fprintf(p.out, "%s\n", record.Content)
		}
	}
	if err := p.out.Flush(); err != nil {
		return err
	}

	p.records += uint64(len(page.Records))
	p.position.Store(max(p.position.Load(), page.Last))
	return nil
}

// sync writes the output to disk, if it is a regular file.
func (p *printer) sync() error {
	if p.file == nil {
		return nil
	}

	info, err := p.file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return err
	}
	return p.file.Sync()
}

func (p *printer) warnEmpty(column string) {
	p.warnf("no match has a value in the field %s; a list, an object or a name=value pair of a text is not a value", escape.Quote(column))
}

// warnOnce prints a warning unless it repeats the last one, because --last reads the matches twice.
func (p *printer) warnOnce(text string) {
	if text != p.warned {
		p.warned = text
		p.warnf("%s", text)
	}
}

func (p *printer) warnf(format string, args ...any) {
	terminal.PrintWarning(p.warnings, fmt.Sprintf(format, args...))
}

// warnSkipped warns once of an entry that does not open, although --last and --csv read it twice.
func (p *printer) warnSkipped(position uint64) {
	if p.firstSkipped <= position && position <= p.lastSkipped {
		return
	}
	p.warnf("skipped entry %d, which the stream's key does not open", position)

	if p.firstSkipped == 0 || position < p.firstSkipped {
		p.firstSkipped = position
	}
	p.lastSkipped = max(p.lastSkipped, position)
}

// interrupted returns the error that says how far the output goes. It may be called during a write.
func (p *printer) interrupted() error {
	if p.csv {
		return fmt.Errorf("%w after %s; the output is incomplete", terminal.ErrInterrupted, english.Plural(int(p.lines.count.Load()), "line", "lines"))
	}
	return interruptedAt(p.position.Load())
}

// countingWriter counts the lines that it has written.
type countingWriter struct {
	out   io.Writer
	count atomic.Uint64
}

func (w *countingWriter) Write(p []byte) (int, error) {
	n, err := w.out.Write(p)
	w.count.Add(uint64(bytes.Count(p[:n], []byte("\n"))))
	return n, err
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
