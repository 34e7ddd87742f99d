package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/internal/recovery"
	"hearth/relay/protocol"
)

// Append is the "hearth append" command.
type Append struct {
	remote.Flags
	Stream         string  `arg:"" name:"stream" help:"Stream to append to. The first entry creates it."`
	Text           string  `arg:"" name:"text" help:"The entry, or - to read one entry per line from standard input."`
	Epoch          *uint32 `help:"Version of the app's data format (default: the stream's epoch; 0 for a new stream)." placeholder:"N"`
	RaiseEpoch     bool    `help:"Allow an --epoch above the stream's. This locks out older apps for good."`
	PassphraseFile *string `help:"File whose first line is the stream's passphrase. A new stream is then encrypted." type:"path" placeholder:"FILE"`
}

// Help returns the detailed help text.
func (Append) Help() string {
	return `Appends entries through the relay or link running on the data folder, and prints the position of each once it is on disk. An entry cannot be changed or deleted.

Without --passphrase-file, entries are not encrypted. The command never mixes plain and encrypted entries in a stream, and never writes to a synced folder's stream.

Standard input is text with lines of up to 4 MiB. Empty lines are skipped. The first failure stops the command, which then says how far it got. The command waits out a relay outage, but does not send a plain entry again if the relay may have stored it.

Examples:

  hearth append notes "buy milk"
  hearth append diary "dear diary" --passphrase-file ~/diary.pass
  tail -f app.log | hearth append log -
  hearth append outside -- -3.5`
}

// Run appends the text argument or the lines of standard input.
func (c Append) Run(ctx context.Context, out io.Writer) error {
	name, err := protocol.ParseName(c.Stream)
	if err != nil {
		return err
	}
	if err := c.check(); err != nil {
		return err
	}

	a := &appender{epochFlag: c.Epoch, raiseEpoch: c.RaiseEpoch}
	if c.PassphraseFile != nil {
		if a.passphrase, err = terminal.ReadSecret(*c.PassphraseFile); err != nil {
			return err
		}
	}

	relay, err := c.Connect(ctx)
	if err != nil {
		return err
	}
	defer relay.Close()
	a.stream = entryStream{relay: relay, name: name}
	if err := a.open(ctx); err != nil {
		return err
	}

	if c.Text == terminal.Stdio {
		return appendLines(ctx, a, os.Stdin, out)
	}
	written, err := a.append(ctx, protocol.NewEntries([]byte(c.Text)))
	if errors.Is(err, errUnconfirmed) {
		return terminal.WithHint(visibleInterrupt(err), "the entry"+checkAdvice)
	}
	if err != nil {
		return err
	}
	return printPositions(out, written)
}

const checkAdvice = ` may have been stored: check with "hearth read" before you append again`

// check validates the arguments.
func (c Append) check() error {
	switch {
	case c.Text == "":
		return errors.New("the entry is empty")
	case c.RaiseEpoch && c.Epoch == nil:
		return errors.New("--raise-epoch needs --epoch")
	case c.Text == terminal.Stdio && c.PassphraseFile != nil && *c.PassphraseFile == terminal.Stdio:
		return errors.New("standard input cannot hold both the entries and the passphrase")
	case c.Stream == recovery.Stream:
		return terminal.WithHint(fmt.Errorf("stream %q holds the keys that recover synced folders", c.Stream), "choose another stream")
	}
	return nil
}

// appendLines appends the lines of in as they arrive.
func appendLines(ctx context.Context, a *appender, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	confirmed := 0 // the last line that is on the relay
	for batches := readLines(ctx, in); ; {
		var batch lineBatch
		select {
		case batch = <-batches:
		case <-ctx.Done():
			batch.err = ctx.Err()
		}
		if errors.Is(batch.err, io.EOF) {
			return nil
		}
		if batch.err != nil {
			return withProgress(batch.err, confirmed, confirmed)
		}

		written, err := a.append(ctx, batch.entries)
		if err == nil {
			confirmed = batch.lastLine
			err = printPositions(out, written)
		}
		if err != nil {
			return withProgress(err, confirmed, batch.lastLine)
		}
	}
}

// withProgress adds the last confirmed line to err, and the last line sent if its outcome is unknown.
func withProgress(err error, confirmed, sent int) error {
	hints := []string{"no line is confirmed"}
	if confirmed > 0 {
		hints[0] = fmt.Sprintf("the input is appended up to line %d", confirmed)
	}

	if errors.Is(err, errUnconfirmed) {
		hints = append(hints, fmt.Sprintf("the input from line %d to line %d", confirmed+1, sent)+checkAdvice)
	} else if hint := terminal.Hint(err); hint != "" {
		hints = append(hints, hint)
	}
	return terminal.WithHint(visibleInterrupt(err), strings.Join(hints, "\n        "))
}

// visibleInterrupt replaces a cancellation, for which the program would print neither error nor hint.
func visibleInterrupt(err error) error {
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted")
	}
	return err
}

func printPositions(out io.Writer, written protocol.Written) error {
	var text []byte
	for i := range written.Last - written.First + 1 {
		text = fmt.Appendln(text, written.First+i)
	}
	_, err := out.Write(text)
	return err
}
