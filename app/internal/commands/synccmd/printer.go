package synccmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"golang.org/x/term"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/terminal"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

const (
	// progressWidth covers the longest progress line.
	progressWidth = 40

	// announceTime is how long each run repeats a mass change.
	announceTime = time.Hour
)

// printer prints what is new in each status, and progress if errs is a terminal.
type printer struct {
	out, errs  io.Writer
	dir, data  string // the synced folder and the data folder
	isTerminal bool
	drawn      string // the visible progress line, or ""

	upToDate  bool
	result    string // how the last summary began
	failure   string
	relayNote string
	recovered time.Time
	warnings  map[string]bool
	announced map[int]int // the files of each mass change, by its number
}

func newPrinter(out io.Writer, errs *os.File) *printer {
	return &printer{out: out, errs: errs, isTerminal: term.IsTerminal(int(errs.Fd()))}
}

func (p *printer) printStatus(s foldersync.Status) {
	p.clear()
	if !s.Recovered.Equal(p.recovered) {
		p.recovered, p.upToDate = s.Recovered, false
		p.warn("the relay was restored or wiped; uploading what it is missing")
	}
	if s.Phase != foldersync.Syncing || s.Downloaded {
		p.announce(s.MassChanges)
	}

	switch s.Phase {
	case foldersync.Syncing:
		p.draw(describeProgress(s))
	case foldersync.Retrying:
		cause := s.Err
		if errors.Is(cause, client.ErrUnavailable) { // one outage has many messages
			cause = client.ErrUnavailable
		}
		if cause.Error() != p.failure {
			p.failure, p.upToDate = cause.Error(), false
			p.printError(withHint(fmt.Errorf("%w; retrying", s.Err)))
		}
	case foldersync.Idle:
		p.printResult(s)
	}
}

// announce prints the new mass changes with their undo. Nobody can dismiss them here, so
// printing does that once they are old.
func (p *printer) announce(changes []computer.MassChange) {
	if len(changes) == 0 || p.announced == nil {
		p.announced = make(map[int]int)
	}

	for _, m := range changes {
		files := m.Changed + m.Deleted
		if files < 2*p.announced[m.Number] { // a slow one is repeated only when it has doubled
			continue
		}
		p.announced[m.Number] = files

		command := p.historyCommand(fmt.Sprintf(" --undo %d --yes", m.Number))
		p.warn(fmt.Sprintf("%s %s at %s. To undo that and keep later edits: %s", m.Computer, describeMassChange(m), terminal.FormatTime(m.Time), command))
	}

	if len(changes) > 0 && time.Since(changes[len(changes)-1].Time) > announceTime {
		_ = foldersync.DismissMassChanges(p.data, p.dir) // otherwise the next run repeats them
	}
}

// printCopy implements [foldersync.Options.OnCopy].
func (p *printer) printCopy(notice string) {
	p.clear()
	p.warn(notice + ". To see what the other computers receive: " + p.historyCommand(" --changes"))
}

func (p *printer) historyCommand(flags string) string {
	return config.Command(p.data, "history "+config.Quote(p.dir)+flags)
}

func describeMassChange(m computer.MassChange) string {
	switch {
	case m.Deleted == 0:
		return "overwrote " + countFiles(m.Changed)
	case m.Changed == 0:
		return "deleted " + countFiles(m.Deleted)
	}
	return "overwrote " + countFiles(m.Changed) + " and deleted " + countFiles(m.Deleted)
}

func (p *printer) printResult(s foldersync.Status) {
	current := make(map[string]bool)
	warnOnce := func(text string) {
		if current[text] = true; !p.warnings[text] {
			p.warn(text)
		}
	}

	var exceptions []string
	skipped := 0
	for _, problem := range s.Problems {
		switch {
		case problem.NoSpace:
			exceptions = append(exceptions, "files that do not fit")
			warnOnce(problem.Message + ". Free some space, or leave a directory off with --leave-off")
			continue
		case problem.WaitsMetered:
			exceptions = append(exceptions, "large files")
			warnOnce(problem.Message)
			continue
		case problem.OnlyHere:
			exceptions = append(exceptions, "files that are only on this computer")
		}

		skipped++
		text := "skipped " + problem.Path + ": " + problem.Message
		if problem.Purged {
			text += " (to upload it again, use --upload-purged PATH)"
		}
		warnOnce(text)
	}

	result := "Synced"
	if len(exceptions) > 0 {
		result += ", except for " + strings.Join(slices.Compact(exceptions), " and ")
	}
	for _, text := range []string{s.Dropped, s.Warning, s.Closed} {
		if text != "" {
			warnOnce(text)
		}
	}
	for _, name := range s.Conflicts {
		warnOnce("conflict: the other version is kept as " + name)
	}
	if !p.upToDate || result != p.result || s.Sent+s.Received > 0 {
		summary := fmt.Sprintf("%s: %s sent, %d received", result, english.Plural(s.Sent, "change", "changes"), s.Received)
		if skipped > 0 {
			summary += fmt.Sprintf(", %d skipped", skipped)
		}
		fmt.Fprintln(p.out, summary+".")
	}
	p.warnings, p.upToDate, p.failure = current, true, ""
	p.result = result
}

// printWeekly may be called from any goroutine.
func (p *printer) printWeekly(freed int64, err error) {
	if err != nil {
		p.printError(withHint(err))
		return
	}
	fmt.Fprintf(p.out, "The weekly clean-up freed %s.\n", formatSize(freed))
}

func (p *printer) warn(text string) { fmt.Fprintln(p.errs, p.prefix()+terminal.Printable(text)) }

func (p *printer) printError(err error) { terminal.PrintErrorAfter(p.errs, p.prefix(), err) }

// prefix returns the program's name, unless each line names the folder.
func (p *printer) prefix() string {
	if _, labeled := p.errs.(labeledWriter); labeled {
		return ""
	}
	return "hearth: "
}

func describeProgress(s foldersync.Status) string {
	switch {
	case s.OnlyDeletionsWait():
		return "Deletions wait: " + countFiles(s.WaitingDeletions)
	case s.TotalBytes > 0:
		return fmt.Sprintf("Syncing %s of %s", formatSize(s.DoneBytes), formatSize(s.TotalBytes))
	case s.Total > 0:
		return fmt.Sprintf("Syncing %d of %d", min(s.Done+1, s.Total), s.Total)
	}
	return "Reading the stream"
}

// draw replaces the progress line.
func (p *printer) draw(text string) {
	if p.isTerminal && text != p.drawn {
		p.clear()
		p.drawn = text
		fmt.Fprint(p.errs, text)
	}
}

// clear erases the progress line.
func (p *printer) clear() {
	if p.drawn != "" {
		fmt.Fprintf(p.errs, "\r%*s\r", progressWidth, "")
		p.drawn = ""
	}
}
