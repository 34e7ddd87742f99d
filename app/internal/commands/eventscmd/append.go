package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// Append is the "hearth append" command.
type Append struct {
	connectFlags
	Stream         string  `arg:"" name:"stream" help:"Stream to append to. The first entry creates it."`
	Text           *string `arg:"" optional:"" name:"text" type:"bytes" help:"The entry, or - to read one entry per line from standard input."`
	Whole          bool    `help:"Store all of standard input as one entry of up to 4 MiB, byte for byte."`
	Epoch          *uint32 `help:"Version of the app's data format (default: the stream's epoch; 0 for a new stream)." placeholder:"N"`
	RaiseEpoch     bool    `help:"Allow an --epoch above the stream's. This locks out older apps for good."`
	PassphraseFile *string `help:"File whose first line is the stream's passphrase. A new stream is then encrypted." type:"path" placeholder:"FILE"`
}

// Help returns the detailed help text.
func (Append) Help() string {
	return `Appends entries through the relay or link running on the data folder, and prints the position of each once it is on disk. An entry cannot be changed or deleted. Without --passphrase-file, entries are not encrypted.

The first failure stops the command, which then says how far it got. The command waits out a relay outage, but does not send a plain entry again if the relay may have stored it. With --wait, it also waits for the relay's start, and while the relay's disk is full.

Input: standard input is UTF-8, or UTF-16 with a byte order mark, in lines of up to 4 MiB that end in LF, CRLF or CR. Empty lines and byte order marks are skipped. Bytes that are not UTF-8 are stored as they are, with one warning. A binary file needs --whole. A pipe's first two bytes wait for the third, or for its end.

` + writeExitHelp + `

Examples:

  hearth append notes "buy milk"
  hearth append diary "dear diary" --passphrase-file ~/diary.pass
  tail -n 0 -F app.log | hearth append log - --wait
  hearth append snapshots --whole < door.jpg
  hearth append outside -- -3.5`
}

// Validate reports a missing or surplus text as a usage error.
func (c Append) Validate() error {
	switch {
	case c.Whole && !c.readsStdin():
		return errors.New(`--whole reads standard input and takes no text: write "--whole < FILE"`)
	case !c.Whole && c.Text == nil:
		return errors.New(`expected "<stream> <text>", with - as the text for standard input`)
	}
	return nil
}

func (c Append) readsStdin() bool { return c.Text == nil || *c.Text == terminal.Stdio }

// Run appends the text argument or standard input.
func (c Append) Run(ctx context.Context, out io.Writer) error {
	name, err := protocol.ParseName(c.Stream)
	if err != nil {
		return err
	}
	if err := c.check(); err != nil {
		return err
	}

	a := &appender{stream: entryStream{name: name}, epochFlag: c.Epoch, raiseEpoch: c.RaiseEpoch}
	job := &appendJob{appender: a, out: newPositionOutput(out)}
	err = c.run(ctx, job)

	switch {
	case c.readsStdin() && !c.Whole:
		return writeResult(ctx, err, job.lineProgress())
	case ctx.Err() != nil || job.confirmed.line > 0 || job.unconfirmed.line > 0:
		return writeResult(ctx, err, job.entryProgress())
	}
	return err
}

func (c Append) run(ctx context.Context, job *appendJob) (err error) {
	a := job.appender
	if c.PassphraseFile != nil {
		a.passphrase, err = interruptible(ctx, func() (string, error) { return terminal.ReadSecret(*c.PassphraseFile) })
		if err != nil {
			return err
		}
	}

	a.stream.relay, err = c.connect(ctx)
	if err != nil {
		return err
	}
	defer a.stream.relay.Close()
	if err := a.open(ctx); err != nil {
		return err
	}

	switch {
	case c.Whole:
		return job.appendWhole(ctx, os.Stdin)
	case c.readsStdin():
		return job.appendLines(ctx, os.Stdin)
	}

	text := []byte(*c.Text)
	err = job.appendEntry(ctx, text)
	if err == nil && !input.IsText(text) {
		a.warn("the entry" + strayWarning)
	}
	return err
}

// check validates the arguments.
func (c Append) check() error {
	switch {
	case c.Text != nil && *c.Text == "":
		return errors.New("the entry is empty")
	case c.RaiseEpoch && c.Epoch == nil:
		return errors.New("--raise-epoch needs --epoch")
	case c.readsStdin() && c.PassphraseFile != nil && *c.PassphraseFile == terminal.Stdio:
		return errors.New("standard input cannot hold both the entries and the passphrase")
	case c.Stream == admin.RecoveryStream:
		return cause.WithHint(fmt.Errorf("stream %q holds the keys that recover synced folders", c.Stream), "choose another stream")
	}
	return nil
}
