package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"hearth/app/internal/attach"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/protocol"
)

// tail runs "hearth read" with --cursor-file or --follow. It uses the events API also for the
// owner, because that API checks a cursor with each page.
type tail struct {
	command Read
	relay   *attach.Client
	printer *printer
	query   browse.Query

	source *eventSource
	reader *browse.Reader
	cursor *protocol.Cursor // all matches up to here are printed; nil until the start is known
}

func (t *tail) run(ctx context.Context) error {
	w := &watcher{relay: t.relay, stream: t.command.Stream}
	defer w.close()

	if err := t.open(ctx, w); err != nil {
		return err
	}
	if t.cursor == nil {
		if err := t.findStart(ctx); err != nil {
			return err
		}
	}
	t.printer.position.Store(t.cursor.Seq)

	for first := true; ; first = false {
		if err := t.printToHead(ctx); err != nil || !t.command.Follow {
			return err
		}
		if first {
			t.command.explainEmpty(ctx, t.printer, t.reader, t.query)
		}

		if err := w.wait(ctx); err != nil {
			return err
		}
		if err := t.source.refresh(ctx); err != nil {
			return t.explain(ctx, err)
		}
	}
}

// open loads the cursor file, checks its cursor, and unlocks the stream.
func (t *tail) open(ctx context.Context, w *watcher) (err error) {
	if t.command.CursorFile != nil {
		t.cursor, err = loadCursor(*t.command.CursorFile)
		if err != nil {
			return err
		}
	}
	if t.cursor != nil {
		t.query.After = 0
		t.query.Since = time.Time{}
	}

	t.source = newEventSource(t.relay, t.command.Stream, t.cursor)
	err = t.source.open(ctx)
	if t.command.Follow && errors.Is(err, admin.ErrNotFound) {
		t.command.Last = nil // every entry will be new
		err = t.awaitStream(ctx, w)
	}
	if err != nil {
		return t.explain(ctx, err)
	}

	t.reader, err = t.command.unlock(ctx, browse.NewReader(t.source, t.source.stream))
	return err
}

// awaitStream opens the source as soon as the stream exists.
func (t *tail) awaitStream(ctx context.Context, w *watcher) error {
	fmt.Fprintf(t.relay.Stderr, "hearth: stream %s does not exist yet; waiting for its first entry\n", escape.Quote(t.command.Stream))
	for {
		if err := w.wait(ctx); err != nil {
			return err
		}
		if err := t.source.open(ctx); !errors.Is(err, admin.ErrNotFound) {
			return err
		}
	}
}

// findStart sets the first cursor from --after, --since and --last. It saves that cursor before
// any output, because the flags could select a later start after a kill.
func (t *tail) findStart(ctx context.Context) error {
	head := t.source.stream.Head
	q, err := t.command.selectRange(ctx, t.printer, t.reader, t.query, head)
	if err != nil {
		return err
	}

	start := min(q.After, head)
	if t.command.Last != nil || !q.Since.IsZero() {
		start = head
		q.Limit = 1
		for record, err := range t.reader.Records(ctx, q, nil) {
			if err != nil {
				return err
			}
			start = record.Position - 1
		}
	}

	cursor, err := t.source.cursorAt(ctx, start)
	if err != nil {
		return err
	}
	return t.advance(cursor)
}

// printToHead prints the matches between the cursor and the source's head.
func (t *tail) printToHead(ctx context.Context) error {
	q := t.query
	q.After = max(q.After, t.cursor.Seq)
	q.Parallel = false // advance switches the user, so no request may run beside it

	var err error
	switch {
	case t.command.CSV: // the header depends on all pages
		err = t.printer.printAll(ctx, t.reader, q)
	case q.After < t.source.head.Seq:
		err = t.printPages(ctx, q)
	}
	if err != nil {
		return err
	}
	return t.advance(*t.source.head)
}

// printPages advances the cursor after each page of q.
func (t *tail) printPages(ctx context.Context, q browse.Query) error {
	for page, err := range t.reader.Pages(ctx, q) {
		if err != nil {
			return err
		}

		// An interrupt cancels requests, and must not come between a page and its cursor.
		cursor, err := t.source.cursorAt(ctx, page.Last)
		if err != nil {
			return err
		}
		if err := t.printer.printPage(t.reader, page); err != nil {
			return err
		}
		if err := t.advance(cursor); err != nil {
			return err
		}

		if len(page.Records) > 0 {
			t.query.Since = time.Time{} // new entries count even if the relay's clock is set back
		}
	}
	return nil
}

// advance moves the cursor forward, and saves it once the output is on disk.
func (t *tail) advance(cursor protocol.Cursor) error {
	if t.cursor != nil && cursor.Seq <= t.cursor.Seq {
		return nil
	}
	t.cursor = &cursor
	if t.command.CursorFile == nil {
		return nil
	}

	if err := t.printer.sync(); err != nil {
		return err
	}
	return saveCursor(*t.command.CursorFile, cursor)
}

// explain says what to do if err means that the relay has refused the cursor in the file. Every
// later run fails too, so explain also lets the relay list a refusal.
func (t *tail) explain(ctx context.Context, err error) error {
	changed, ok := errors.AsType[*historyError](err)
	inFile := ok && t.command.CursorFile != nil && t.cursor != nil && changed.cursor == *t.cursor
	if !inFile {
		return err
	}

	entryStream{relay: t.relay, name: protocol.Name(t.command.Stream)}.showCursor(ctx, changed.cursor)

	const resend = "the job's earlier output may be the only copy of the lost entries, so keep it, and append those entries again; then "
	hint := resend + startOverHint + "; entries may then repeat"
	if changed.found.Stream != changed.cursor.Stream {
		hint = "check the stream, --space and --data; if they are right, " + resend + startOverHint
	}
	return cause.ReplaceHint(fmt.Errorf("cannot resume from %s: %w", *t.command.CursorFile, err), hint)
}
