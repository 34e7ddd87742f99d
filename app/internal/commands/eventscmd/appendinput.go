package eventscmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

const (
	// maxLineBytes is the size of the largest item that every client can also write.
	maxLineBytes = client.MaxItem

	// lineBufferBytes is the size of one read, and so of a typical batch.
	lineBufferBytes = 256 << 10
)

var errBinary = cause.New(
	"the input starts as a binary file, not as lines of text",
	"add --whole to store it as one entry, or convert it to lines of UTF-8",
)

// readWhole reads all input as one entry.
func readWhole(from io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(from, maxLineBytes+1))
	switch {
	case err != nil:
		return nil, err
	case len(data) == 0:
		return nil, errors.New("the input is empty")
	case len(data) > maxLineBytes:
		return nil, cause.WithHint(
			fmt.Errorf("the input is larger than %d MiB, the limit of an entry", maxLineBytes>>20),
			"split it, or keep it in a synced folder",
		)
	}
	return data, nil
}

// linePosition is the end of an entry in the input. Only LF starts a new line, as for "tail -n".
type linePosition struct {
	line    int // starts at 1
	returns int // if the entry ends with a lone CR, the number of that CR in the line
}

func (p linePosition) String() string {
	if p.returns > 0 {
		return fmt.Sprintf("carriage return %d in line %d", p.returns, p.line)
	}
	return fmt.Sprintf("line %d", p.line)
}

// lineBatch holds lines that arrived together, or else the error that ends the input.
type lineBatch struct {
	entries      protocol.Entries
	end          linePosition
	strayLine    int   // the first line that is not UTF-8 text, or 0
	unterminated bool  // the last line has no line end
	err          error // io.EOF after the last line
}

// readLines reads text in the background, because a read of standard input cannot be interrupted.
func readLines(ctx context.Context, from io.Reader) <-chan lineBatch {
	batches := make(chan lineBatch)
	send := func(b lineBatch) error {
		select {
		case batches <- b:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}

	go func() {
		err := batchLines(from, send)
		_ = send(lineBatch{err: err}) // the receiver also watches ctx
	}()
	return batches
}

// batchLines sends the non-empty lines before the first error, which it returns. It never holds a
// line back while it waits for input.
func batchLines(from io.Reader, send func(lineBatch) error) error {
	var splitter lineSplitter
	scanner := bufio.NewScanner(newBatchReader(from))
	scanner.Buffer(make([]byte, lineBufferBytes), maxLineBytes+len("\n"))
	scanner.Split(splitter.split)

	var batch lineBatch
	for scanner.Scan() {
		if !splitter.ended && scanner.Err() != nil { // the error has cut the line short
			break
		}

		line := input.TrimBOM(scanner.Bytes()) // concatenated files have several
		if len(line) > 0 {
			batch.entries = batch.entries.Add(line)
			batch.end = splitter.lastTokenEnd
			batch.unterminated = !splitter.ended
		}
		if batch.strayLine == 0 && !input.IsText(line) {
			batch.strayLine = splitter.lastTokenEnd.line
		}

		full := batch.entries.Len() == maxBatchEvents || batch.entries.Bytes() >= maxBatchBytes
		complete := full || !splitter.more
		if complete && batch.entries.Len() > 0 {
			if err := send(batch); err != nil {
				return err
			}
			batch = lineBatch{}
		}
	}

	switch err := scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return fmt.Errorf("line %d is longer than %d MiB", splitter.lines+1, maxLineBytes>>20)
	case err != nil:
		return err
	}
	return io.EOF
}

// batchReader joins the reads of [input.NewReader], which have only 4 KiB. Each read becomes a batch,
// and each batch waits for the relay's disk.
type batchReader struct {
	source *bufio.Reader
	text   io.Reader // decodes source
}

func newBatchReader(from io.Reader) batchReader {
	source := bufio.NewReaderSize(from, lineBufferBytes)
	return batchReader{source: source, text: input.NewReader(source)}
}

// Read continues while a whole character has arrived, so it waits only for its first bytes.
func (r batchReader) Read(p []byte) (int, error) {
	n, err := r.text.Read(p)
	for err == nil && n < len(p) && r.source.Buffered() >= utf8.UTFMax {
		var more int
		more, err = r.text.Read(p[n:])
		n += more
	}
	return n, err
}

// lineSplitter splits text at LF, CRLF or CR.
type lineSplitter struct {
	lastTokenEnd linePosition
	lines        int  // LFs so far
	started      bool // a token was not empty
	ended        bool // the last token had a line end
	more         bool // another line end is already in the buffer
}

// split implements [bufio.SplitFunc]. If the LF of a CRLF arrives later, it yields an empty token.
func (s *lineSplitter) split(data []byte, atEOF bool) (advance int, token []byte, err error) {
	size := bytes.IndexAny(data, "\r\n")
	if size < 0 && (!atEOF || len(data) == 0) {
		return 0, nil, nil
	}

	if !s.started && size != 0 {
		if input.StartsBinary(data) {
			return 0, nil, errBinary
		}
		s.started = true
	}

	s.lastTokenEnd.line = s.lines + 1
	s.ended = size >= 0
	if !s.ended {
		s.lastTokenEnd.returns = 0
		return len(data), data, nil
	}

	advance = size + 1
	if bytes.HasPrefix(data[size:], []byte("\r\n")) {
		advance++
	}
	if data[advance-1] == '\n' {
		s.lines++
		s.lastTokenEnd.returns = 0
	} else {
		s.lastTokenEnd.returns++
	}

	s.more = bytes.ContainsAny(data[advance:], "\r\n")
	return advance, data[:size], nil
}
