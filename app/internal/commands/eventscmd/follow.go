package eventscmd

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/relay/automation"
	"hearth/relay/protocol"
)

// Follow is the "hearth follow" command.
type Follow struct {
	attach.Flags
	Stream string   `arg:"" name:"stream" help:"Stream to follow. It does not have to exist yet."`
	Type   []string `help:"Print only events of this type; repeatable." placeholder:"TYPE" sep:"none"`
	After  uint64   `help:"Start after this position (default: the start of the stream)." placeholder:"SEQ" xor:"begin"`
	Last   *uint    `help:"Start with the last N events." placeholder:"N" xor:"begin"`
	Once   bool     `help:"Exit after printing the existing events."`
	NoData bool     `help:"Omit the data of opaque entries." xor:"data"`

	PassphraseFile *string `help:"File whose first line is the passphrase that decrypts the entries." type:"path" placeholder:"FILE" xor:"data"`
}

// Help returns the detailed help text.
func (Follow) Help() string {
	return `Prints the existing events of a stream, then new ones as they arrive. It exits when it is interrupted, its output is closed, or --once has printed all events. To print entries as text, or to resume in a later run, use "hearth read".

If the relay becomes unreachable, the command waits and resumes without gaps or duplicates. If the stream's history has changed, such as after a restore, it reports this on standard error and starts from the beginning. On a corrupt stream it waits for the repair, unless --once is given.

Output: each line is a JSON object with the position, ID, time, actor, cause and event. Opaque entries appear as events of type "entry", with their data in base64. With --passphrase-file, that data is decrypted; key entries and entries that do not open are skipped.

The exit code is 0 at a normal end, 1 after an error, and 2 for invalid arguments. An interrupted --once is no success: it says how far it got, and ends by the signal, or with 1 on Windows.

Examples:

  hearth follow doorbell
  hearth follow climate --type temperature --type humidity --last 100
  hearth follow climate --once | jq .event
  hearth follow diary --passphrase-file ~/diary.pass
  hearth follow _relay --type stream_moved`
}

// Run follows a stream until ctx is canceled or standard output is closed.
func (c Follow) Run(ctx context.Context, out io.Writer) error {
	f := &follower{
		stream: c.Stream, types: c.Type, once: c.Once, withoutData: c.NoData, after: c.After,
		out: bufio.NewWriterSize(out, 2*outputBuffer), // has room for the event that causes a flush
	}

	err := c.follow(ctx, out, f)
	switch {
	case err == nil || ctx.Err() == nil:
		return attach.UserError(err)
	case c.Once:
		return interruptedAt(f.printed.Load())
	default:
		return nil
	}
}

// follow connects f to the relay, and runs it.
func (c Follow) follow(ctx context.Context, out io.Writer, f *follower) (err error) {
	f.relay, err = c.Connect(ctx)
	if err != nil {
		return err
	}
	defer f.relay.Close()

	if c.PassphraseFile != nil {
		f.decrypter, err = newDecrypter(f.relay, c.Stream, *c.PassphraseFile)
		if err != nil {
			return err
		}
	}
	return terminal.PrintUntilClosed(ctx, out, !c.Once, func(ctx context.Context) error { return f.run(ctx, c.Last) })
}

// run follows the stream. If last is not nil, it starts with the last *last events.
func (f *follower) run(ctx context.Context, last *uint) error {
	if f.decrypter != nil { // a wrong passphrase must not wait for the next entry
		if err := f.decrypter.unlock(ctx); err != nil {
			return err
		}
	}
	if last != nil {
		if err := f.relay.Retry(ctx, func() error { return f.startAtLast(ctx, *last) }); err != nil {
			return err
		}
	}
	return f.follow(ctx)
}

// cursorHeader carries the cursor at the end of a page.
const cursorHeader = "Hearth-Cursor"

// startAtLast sets f.after so that the last n matching events are printed.
func (f *follower) startAtLast(ctx context.Context, n uint) error {
	if len(f.types) == 0 || n == 0 {
		_, header, err := f.page(ctx, url.Values{"last": {"1"}})
		if head, err := protocol.ParseCursor(header.Get(cursorHeader)); err == nil {
			f.after = head.Seq - min(head.Seq, uint64(n))
		}
		return err
	}
	for before := ""; n > 0; {
		q := url.Values{"last": {strconv.FormatUint(uint64(min(n, automation.MaxLimit)), 10)}}
		if before != "" {
			q.Set("before_seq", before)
		}
		seqs, header, err := f.page(ctx, q)
		if err != nil {
			return err
		}
		if len(seqs) > 0 {
			f.after = seqs[0] - 1
		}
		n -= uint(len(seqs))
		if before = attach.LinkParam(header, "prev", "before_seq"); before == "" {
			if n > 0 {
				f.after = 0
			}
			return nil
		}
	}
	return nil
}

// page fetches a page and returns the positions of its events.
func (f *follower) page(ctx context.Context, q url.Values) (seqs []uint64, header http.Header, err error) {
	q["type"] = f.types
	q.Set("data", "none")
	data, header, err := f.relay.Do(ctx, http.MethodGet, attach.StreamPath(f.stream, "events?")+q.Encode(), nil)
	if err != nil {
		return nil, nil, err
	}
	var list []struct {
		Seq uint64 `json:"seq"`
	}
	if err := attach.DecodeResponse(data, &list); err != nil {
		return nil, nil, err
	}
	for _, e := range list {
		seqs = append(seqs, e.Seq)
	}
	return seqs, header, nil
}
