package eventscmd

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/sync/semaphore"

	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/relay/automation"
	"hearth/relay/protocol"
)

const (
	// readAheadValues and readAheadBytes limit buffered input to a few requests' worth.
	readAheadValues = 4 * maxBatchEvents
	readAheadBytes  = 4 * maxBatchBytes
)

// inputValue is one JSON value of the input: an event or an atomic group of events.
type inputValue struct {
	line          int // 1-based line where the value ends; 0 for an argument
	events        []inputEvent
	correlationID string // empty if each event starts its own chain
	size          int    // in bytes
	err           error  // set for an invalid value, which ends the input
}

// inputEvent is an event and its ID.
type inputEvent struct {
	json []byte
	id   string
}

// batchable reports whether v can share a request with other values.
func (v inputValue) batchable() bool { return len(v.events) == 1 && v.correlationID == "" }

// idSource generates event IDs on the client, so that a retry after a lost response is
// deduplicated. The zero value is ready to use.
type idSource struct {
	prefix string
	last   int
}

func (s *idSource) next() string {
	if s.prefix == "" {
		s.prefix = rand.Text()
	}
	s.last++
	return fmt.Sprintf("%s.%d", s.prefix, s.last)
}

// parseValue parses an input value and assigns missing IDs. The error is a
// *automation.Rejection.
func (s *idSource) parseValue(text []byte) (v inputValue, err error) {
	body := slices.Clone(text)
	if value := jsontext.Value(text); value.Kind() == '[' && value.IsValid() { // the protocol has no bare list
		body = fmt.Appendf(nil, `{"events":%s}`, text)
	}

	p, err := automation.DecodePublication(body)
	if r, ok := errors.AsType[*automation.Rejection](err); ok && r.Cause == cause.MissingType {
		r.Errors = nil // they would replace the message, which names their cause
	}
	if err != nil {
		return inputValue{}, err
	}
	v = inputValue{correlationID: p.CorrelationID, size: len(text)}
	for _, e := range p.Events {
		if e.ID == "" {
			e.ID = s.next()
		}
		v.events = append(v.events, inputEvent{json: e.Event.JSON, id: e.ID})
	}
	return v, nil
}

// inputQueue is a bounded queue of parsed values.
type inputQueue struct {
	values chan inputValue // closed after the last value
	budget *semaphore.Weighted
}

// release returns v's share of the read-ahead budget.
func (in *inputQueue) release(v inputValue) { in.budget.Release(v.cost()) }

// cost returns v's share of the read-ahead budget.
func (v inputValue) cost() int64 { return int64(min(v.size, readAheadBytes)) }

// readInput parses concatenated JSON values in the background until EOF, the first
// invalid value, or the cancellation of ctx.
func readInput(ctx context.Context, from io.Reader) *inputQueue {
	in := &inputQueue{values: make(chan inputValue, readAheadValues), budget: semaphore.NewWeighted(readAheadBytes)}
	go func() {
		defer close(in.values)
		var ids idSource
		lines := &lineCounter{from: input.NewReader(from)}
		d := jsontext.NewDecoder(lines)
		for {
			lines.limit = d.InputOffset() + protocol.MaxBody
			text, err := d.ReadValue()
			if errors.Is(err, io.EOF) {
				return
			}
			at := d.InputOffset()
			if errors.Is(err, errTooLarge) { // inside an object, the decoder wraps it as a syntax error
				err = errTooLarge
			} else if syntaxErr, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
				at, err = syntaxErr.ByteOffset, explainSyntax(d, syntaxErr)
			}
			var v inputValue
			if err == nil {
				v, err = ids.parseValue(text)
			}
			if err != nil {
				v = inputValue{err: err}
			}
			v.line = lines.lineAt(at)
			if in.budget.Acquire(ctx, v.cost()) != nil {
				return
			}
			select {
			case in.values <- v:
			case <-ctx.Done():
				return
			}
			if err != nil {
				return
			}
		}
	}()
	return in
}

// explainSyntax describes the error at which d stopped.
func explainSyntax(d *jsontext.Decoder, err *jsontext.SyntacticError) error {
	if errors.Is(err, jsontext.ErrDuplicateName) {
		return fmt.Errorf("invalid JSON: duplicate field %.100q", err.JSONPointer.LastToken())
	}
	text := d.UnreadBuffer()
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return input.JSONSyntaxError(text, int64(len(text)))
	}
	return input.JSONSyntaxError(text, err.ByteOffset-d.InputOffset())
}

// errTooLarge reports a value that exceeds the relay's body limit.
var errTooLarge = fmt.Errorf("the next value exceeds the limit of %d bytes", protocol.MaxBody)

// lineCounter is a reader that maps offsets to line numbers. It stops at limit, so that
// an unterminated value cannot exhaust memory.
type lineCounter struct {
	from  io.Reader
	limit int64   // offset by which the current value must end
	read  int64   // bytes read
	ends  []int64 // offsets of line ends that lineAt has not passed
	lines int     // line ends that lineAt has passed
}

func (c *lineCounter) Read(p []byte) (int, error) {
	if c.read >= c.limit {
		return 0, errTooLarge
	}
	n, err := c.from.Read(p)
	for at, rest := c.read, p[:n]; ; {
		i := bytes.IndexByte(rest, '\n')
		if i < 0 {
			break
		}
		at, rest = at+int64(i)+1, rest[i+1:]
		c.ends = append(c.ends, at)
	}
	c.read += int64(n)
	return n, err
}

// lineAt returns the 1-based line at offset. Offsets must not decrease between calls.
func (c *lineCounter) lineAt(offset int64) int {
	passed := 0
	for passed < len(c.ends) && c.ends[passed] <= offset {
		passed++
	}
	c.ends = c.ends[passed:]
	c.lines += passed
	return c.lines + 1
}
