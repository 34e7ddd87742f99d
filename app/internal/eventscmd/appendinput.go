package eventscmd

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"hearth/internal/input"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

const (
	// maxLineBytes is the size of the largest item that every client can also write.
	maxLineBytes = client.MaxItem

	// lineBufferBytes is the size of one read, and so of a typical batch.
	lineBufferBytes = 256 << 10
)

// lineBatch holds lines that arrived together, or else the error that ends the input.
type lineBatch struct {
	entries  protocol.Entries
	lastLine int
	err      error // io.EOF after the last line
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
	scanner := bufio.NewScanner(input.NewReader(from))
	scanner.Buffer(make([]byte, lineBufferBytes), maxLineBytes+len("\n"))
	scanner.Split(splitter.split)

	var batch lineBatch
	for scanner.Scan() {
		if !splitter.ended && scanner.Err() != nil { // the error has cut the line short
			break
		}

		line := input.TrimBOM(scanner.Bytes()) // concatenated files have several
		valid := input.IsText(line)
		if valid && len(line) > 0 {
			batch.entries = batch.entries.Add(line)
			batch.lastLine = splitter.line
		}

		full := batch.entries.Len() == maxBatchEvents || batch.entries.Bytes() >= maxBatchBytes
		complete := full || !valid || !splitter.more
		if complete && batch.entries.Len() > 0 {
			if err := send(batch); err != nil {
				return err
			}
			batch = lineBatch{}
		}
		if !valid {
			return fmt.Errorf("line %d: %w", splitter.line, input.ErrEncoding)
		}
	}

	switch err := scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return fmt.Errorf("line %d is longer than %d MiB", splitter.line+1, maxLineBytes>>20)
	case err != nil:
		return err
	}
	return io.EOF
}

// lineSplitter splits text at LF, CRLF or CR.
type lineSplitter struct {
	line    int  // number of the last line
	ended   bool // the last line had a line end
	afterCR bool // that line end was CR
	more    bool // another line end is already in the buffer
}

// split implements [bufio.SplitFunc]. The LF of a CRLF yields an empty token, but counts as no line.
func (s *lineSplitter) split(data []byte, atEOF bool) (advance int, token []byte, err error) {
	end := bytes.IndexAny(data, "\r\n")
	if end < 0 && (!atEOF || len(data) == 0) {
		return 0, nil, nil
	}

	if !s.afterCR || data[0] != '\n' {
		s.line++
	}
	s.ended = end >= 0
	if !s.ended {
		return len(data), data, nil
	}

	s.afterCR = data[end] == '\r'
	s.more = bytes.ContainsAny(data[end+1:], "\r\n")
	return end + 1, data[:end], nil
}
