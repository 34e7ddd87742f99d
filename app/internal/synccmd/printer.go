package synccmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/term"

	"hearth/app/internal/foldersync"
	"hearth/app/internal/terminal"
	"hearth/relay/client"
)

// progressWidth covers the longest progress line.
const progressWidth = 40

// printer prints what is new in each status, and progress if errs is a terminal.
type printer struct {
	out, errs  io.Writer
	isTerminal bool
	drawn      bool // the progress line is visible

	upToDate  bool
	failure   string
	recovered time.Time
	warnings  map[string]bool
}

func newPrinter(out io.Writer, errs *os.File) *printer {
	return &printer{out: out, errs: errs, isTerminal: term.IsTerminal(int(errs.Fd()))}
}

func (p *printer) print(s foldersync.Status) {
	p.clear()
	if !s.Recovered.Equal(p.recovered) {
		p.recovered, p.upToDate = s.Recovered, false
		p.warn("the relay was restored or wiped; uploading what it is missing")
	}
	switch s.Phase {
	case foldersync.Syncing:
		p.showProgress(s)
	case foldersync.Retrying:
		cause := s.Err
		if errors.Is(cause, client.ErrUnavailable) { // one outage has many messages
			cause = client.ErrUnavailable
		}
		if cause.Error() != p.failure {
			p.failure, p.upToDate = cause.Error(), false
			terminal.PrintError(p.errs, withHint(fmt.Errorf("%w; retrying", s.Err)))
		}
	case foldersync.Idle:
		p.printResult(s)
	}
}

func (p *printer) printResult(s foldersync.Status) {
	current := make(map[string]bool)
	warnOnce := func(text string) {
		if current[text] = true; !p.warnings[text] {
			p.warn(text)
		}
	}
	for _, problem := range s.Problems {
		warnOnce("skipped " + problem.Path + ": " + problem.Message)
	}
	for _, name := range s.Conflicts {
		warnOnce("conflict: the other version is kept as " + name)
	}
	if !p.upToDate || s.Sent+s.Received > 0 {
		summary := fmt.Sprintf("Synced: %s sent, %d received", terminal.Plural(uint64(s.Sent), "change", "changes"), s.Received)
		if len(s.Problems) > 0 {
			summary += fmt.Sprintf(", %d skipped", len(s.Problems))
		}
		fmt.Fprintln(p.out, summary+".")
	}
	p.warnings, p.upToDate, p.failure = current, true, ""
}

func (p *printer) warn(text string) { fmt.Fprintln(p.errs, "hearth:", terminal.Printable(text)) }

func (p *printer) showProgress(s foldersync.Status) {
	if !p.isTerminal {
		return
	}
	p.drawn = true
	if s.Total == 0 {
		fmt.Fprint(p.errs, "Reading the stream")
	} else {
		fmt.Fprintf(p.errs, "Syncing %d of %d", s.Done+1, s.Total)
	}
}

// clear erases the progress line.
func (p *printer) clear() {
	if p.drawn {
		fmt.Fprintf(p.errs, "\r%*s\r", progressWidth, "")
		p.drawn = false
	}
}
