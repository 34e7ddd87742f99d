package rulescmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/terminal"
	"hearth/relay/automation"
)

// bulkResult collects the results of a command applied to several items.
type bulkResult struct {
	singular, plural string // nouns for the summary
	done             uint64
	rejected         terminal.ErrorList
}

// record counts the result for one item. It collects rejections and returns any other
// error, which aborts the command.
func (b *bulkResult) record(name string, err error) error {
	rejection, ok := errors.AsType[*automation.Rejection](err)
	if !ok {
		if err == nil {
			b.done++
		}
		return err
	}
	err = automationError(err)
	if rejection.Type != automation.NotFound { // a not-found message already names the item
		err = fmt.Errorf("%s: %w", terminal.Printable(name), err)
	}
	b.rejected = append(b.rejected, err)
	return nil
}

// finish prints a summary if there were several items. It returns err, or else the
// collected rejections.
func (b *bulkResult) finish(out io.Writer, err error) error {
	if failed := uint64(len(b.rejected)); b.done+failed > 1 {
		fmt.Fprintf(out, "%s processed", english.Plural(int(b.done), b.singular, b.plural))
		if failed > 0 {
			fmt.Fprintf(out, ", %d failed", failed)
		}
		fmt.Fprintln(out)
	}
	switch {
	case err != nil:
		return err
	case len(b.rejected) == 1:
		return b.rejected[0] // keeps its hint
	case len(b.rejected) > 1:
		return b.rejected
	}
	return nil
}
