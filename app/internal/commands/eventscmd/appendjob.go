package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"hearth/relay/protocol"
)

const (
	checkAdvice  = ` may have been stored: check with "hearth read" before you append again`
	strayWarning = " has bytes that are not UTF-8 text; such bytes are stored as they are"
)

// signalDelay is the pause before input that may be cut short is sent. Ctrl+C also kills the
// writer of a pipe, and the end of the input can arrive just before the signal.
const signalDelay = 20 * time.Millisecond

// appendJob appends the input of one command, and records how far it got.
type appendJob struct {
	appender *appender
	out      *positionOutput

	confirmed   linePosition // the end of the input that is on the relay
	unconfirmed linePosition // the end of a batch whose outcome is unknown, or zero
}

// appendEntry appends data as one entry.
func (j *appendJob) appendEntry(ctx context.Context, data []byte) error {
	return j.appendBatch(ctx, lineBatch{entries: protocol.NewEntries(data), end: linePosition{line: 1}})
}

// appendWhole appends all of in as one entry.
func (j *appendJob) appendWhole(ctx context.Context, in io.Reader) error {
	data, err := interruptible(ctx, func() ([]byte, error) { return readWhole(in) })
	if err != nil {
		return err
	}

	time.Sleep(signalDelay)
	return j.appendEntry(ctx, data)
}

// appendLines appends the lines of in as they arrive.
func (j *appendJob) appendLines(ctx context.Context, in io.Reader) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	warned := false
	for batches := readLines(ctx, in); ; {
		var batch lineBatch
		select {
		case batch = <-batches:
		case <-ctx.Done():
			return ctx.Err()
		}
		if errors.Is(batch.err, io.EOF) {
			return nil
		}
		if batch.err != nil {
			return batch.err
		}

		if batch.unterminated {
			time.Sleep(signalDelay)
		}
		if err := j.appendBatch(ctx, batch); err != nil {
			return err
		}
		if batch.strayLine > 0 && !warned {
			warned = true
			j.appender.warn(fmt.Sprintf("line %d", batch.strayLine) + strayWarning)
		}
	}
}

// appendBatch stores a batch and prints its positions.
func (j *appendJob) appendBatch(ctx context.Context, batch lineBatch) error {
	written, err := j.appender.append(ctx, batch.entries)
	if errors.Is(err, errUnconfirmed) {
		j.unconfirmed = batch.end
	}
	if err != nil {
		return err
	}
	j.confirmed = batch.end

	var text []byte
	for i := range written.Last - written.First + 1 {
		text = fmt.Appendln(text, written.First+i)
	}
	return j.out.write(ctx, text)
}

// entryProgress says what has become of a single entry.
func (j *appendJob) entryProgress() []string {
	switch {
	case j.confirmed.line > 0:
		return []string{"the entry is stored"}
	case j.unconfirmed.line > 0:
		return []string{"the entry" + checkAdvice}
	}
	return []string{"the entry was not stored"}
}

// lineProgress names the last confirmed line, and the lines whose outcome is unknown.
func (j *appendJob) lineProgress() []string {
	progress := []string{"no line is confirmed"}
	if j.confirmed.line > 0 {
		progress[0] = fmt.Sprintf("the input is appended up to %v", j.confirmed)
	}
	if j.unconfirmed.line == 0 {
		return progress
	}

	start := j.confirmed
	if start.returns == 0 {
		start.line++
	}
	return append(progress, fmt.Sprintf("the input from %v to %v", start, j.unconfirmed)+checkAdvice)
}
