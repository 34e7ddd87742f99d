// Package eventscmd implements the append, read, publish, follow and types commands.
//
// The read command saves a cursor only after it has written the entries up to that cursor, and has
// the relay check the history with each page.
package eventscmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

const (
	// maxBatchEvents and maxBatchBytes limit one request. Batching shares the cost of a
	// commit; the limits keep the first events from waiting for too many later ones.
	maxBatchEvents = 1000
	maxBatchBytes  = 1 << 20
)

// Publish is the "hearth publish" command.
type Publish struct {
	connectFlags
	Stream string `arg:"" name:"stream" help:"Stream to publish to. The first event creates it."`
	Event  string `arg:"" name:"json" help:"The event as JSON, or - to read events from standard input."`
	ID     string `help:"Event ID. The event is not published again if the stream already has this ID." placeholder:"ID"`
	JSON   bool   `help:"Print JSON, one line per event."`
}

// Help returns the detailed help text.
func (Publish) Help() string {
	return `Publishes events through the relay running on the data folder. Publishing resumes after a relay outage, and no event is published twice. With --wait, the command also waits for the relay's start, and while the relay's disk is full. The first rejected event stops the command; the events before it are published.

In a program started by a rule, HEARTH_RUN identifies the run. It is recorded as the cause of the events, so that rules cannot trigger each other forever.

Input: an event is a JSON object with a type. Use {"event": …, "id": …} to set its ID, and an array or {"events": […]} to publish several events atomically. Standard input may hold any number of these values, with or without line breaks between them.

Output: once an event is on disk, the command prints its position and ID, followed by "duplicate" if the ID already existed.

` + writeExitHelp + `

Examples:

  hearth publish doorbell '{"type": "pressed", "door": "front"}'
  hearth publish doorbell '{"type": "pressed"}' --id press-17
  sensors --ndjson | hearth publish climate - --wait

On Windows, in Command Prompt and in PowerShell:

  echo {"type": "pressed"} | hearth publish doorbell -
  '{"type": "pressed"}' | hearth publish doorbell -`
}

// Run publishes the event argument or the events on standard input.
func (c Publish) Run(ctx context.Context, out io.Writer) error {
	if c.Wait { // a mistyped name must not wait for the relay's refusal
		if _, err := protocol.ParseName(c.Stream); err != nil {
			return err
		}
	}

	p := &publisher{stream: c.Stream, out: newPositionOutput(out), json: c.JSON}
	if c.Event == terminal.Stdio {
		if c.ID != "" {
			return cause.New("--id cannot be used with standard input", `set an ID on each event instead: {"event": …, "id": …}`)
		}

		err := c.run(ctx, p, nil)
		return writeResult(ctx, err, p.progress())
	}

	v, err := c.value()
	if err != nil {
		return cause.WithHint(attach.UserError(err), `an event is a JSON object with a type: {"type": "pressed", "door": "front"}`)
	}

	err = c.run(ctx, p, []inputValue{v})
	if ctx.Err() != nil || p.count > 0 || p.unconfirmed > 0 {
		return writeResult(ctx, err, p.progress())
	}
	return err
}

// run connects p, and publishes values, or standard input if values is nil.
func (c Publish) run(ctx context.Context, p *publisher, values []inputValue) (err error) {
	p.relay, err = c.connect(ctx)
	if err != nil {
		return err
	}
	defer p.relay.Close()
	p.relay.Run = os.Getenv("HEARTH_RUN")

	if values != nil {
		return p.publish(ctx, values)
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return p.publishAll(ctx, readInput(ctx, os.Stdin))
}

// value parses the event argument and applies --id.
func (c Publish) value() (inputValue, error) {
	v, err := new(idSource).parseValue(input.TrimBOM([]byte(c.Event)))
	if err != nil || c.ID == "" {
		return v, err
	}
	if len(v.events) != 1 {
		return v, errors.New("--id requires exactly one event")
	}
	v.events[0].id = c.ID
	return v, nil
}

// publisher publishes to a stream and prints the results.
type publisher struct {
	relay  *attach.Client
	stream string
	out    *positionOutput
	json   bool

	count       uint64 // events published so far
	line        int    // where the last published event ends; 0 for an argument
	unconfirmed uint64 // further events whose outcome is unknown
}

// progress says how much of the input is published.
func (p *publisher) progress() []string {
	var lines []string
	if p.count > 0 {
		lines = append(lines, english.Plural(int(p.count), "event was published", "events were published"))
		if p.line > 0 {
			lines[0] += fmt.Sprintf(", up to line %d", p.line)
		}
	}

	switch {
	case p.unconfirmed > 0:
		events := english.Plural(int(p.unconfirmed), "unconfirmed event", "unconfirmed events")
		lines = append(lines, events+` may have been published: check with "hearth read" before you publish again`)
	case p.count == 0:
		lines = append(lines, "no events were published")
	case p.line > 0:
		lines[0] += "; the rest was not"
	}
	return lines
}

// publishAll publishes the whole input, batching values that are already available.
func (p *publisher) publishAll(ctx context.Context, in *inputQueue) error {
	var next *inputValue // received, but not part of the previous batch
	for {
		var batch []inputValue
		switch {
		case next != nil:
			batch, next = []inputValue{*next}, nil
		default:
			select {
			case v, ok := <-in.values:
				if !ok {
					return ctx.Err()
				}
				batch = []inputValue{v}
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err := batch[0].err; err != nil {
			return inputError(batch[0], err)
		}
		if batch[0].batchable() {
			batch, next = collectBatch(in, batch)
		}
		if err := p.publish(ctx, batch); err != nil {
			return err
		}
		for _, v := range batch {
			in.release(v)
		}
	}
}

// collectBatch extends batch with available values without blocking. next is a value that
// was received but does not fit.
func collectBatch(in *inputQueue, batch []inputValue) (_ []inputValue, next *inputValue) {
	size := batch[0].size
	for len(batch) < maxBatchEvents {
		select {
		case v, ok := <-in.values:
			if !ok {
				return batch, nil
			}
			size += v.size
			if v.err != nil || !v.batchable() || size > maxBatchBytes {
				return batch, &v
			}
			batch = append(batch, v)
		default:
			return batch, nil
		}
	}
	return batch, nil
}

// publish sends values in one request. If it is rejected, publish bisects to find the
// first invalid value and publishes the values before it.
func (p *publisher) publish(ctx context.Context, values []inputValue) error {
	data, err := p.send(ctx, values)
	if cause.Has[*automation.Rejection](err) && len(values) > 1 {
		half := len(values) / 2
		if err := p.publish(ctx, values[:half]); err != nil {
			return err
		}
		return p.publish(ctx, values[half:])
	}
	if err != nil {
		return inputError(values[0], err)
	}
	return p.print(ctx, data)
}

// send repeats a request until the relay answers it, and records the progress.
func (p *publisher) send(ctx context.Context, values []inputValue) (data []byte, err error) {
	var events uint64
	for _, v := range values {
		events += uint64(len(v.events))
	}

	request, cancel := withGracePeriod(ctx)
	defer cancel()
	err = p.relay.Retry(ctx, func() (err error) {
		if err := ctx.Err(); err != nil {
			return err
		}

		data, _, err = p.relay.Do(request, http.MethodPost, attach.StreamPath(p.stream, "events"), requestBody(values))
		if mayBePublished(err) {
			p.unconfirmed = max(p.unconfirmed, events)
		}
		return err
	})
	if err != nil {
		return nil, err
	}

	p.count += events
	p.line = values[len(values)-1].line
	p.unconfirmed -= min(p.unconfirmed, events)
	return data, nil
}

// mayBePublished is [mayBeStored] for the events API.
func mayBePublished(err error) bool {
	if rejection, ok := errors.AsType[*automation.Rejection](err); ok {
		return rejection.Type == automation.Busy || rejection.Type == automation.Internal
	}
	return mayBeStored(err)
}

// requestBody encodes a publish request.
func requestBody(values []inputValue) []byte {
	b := []byte(`{"events":[`)
	for _, v := range values {
		for _, e := range v.events {
			b = append(append(b, `{"event":`...), e.json...)
			b = append(store.AppendID(append(b, `,"id":`...), e.id), `},`...)
		}
	}
	b = append(bytes.TrimSuffix(b, []byte(",")), ']')
	if chain := values[0].correlationID; chain != "" {
		b = store.AppendID(append(b, `,"correlation_id":`...), chain)
	}
	return append(b, '}')
}

// inputError adds v's line number to err.
func inputError(v inputValue, err error) error {
	if rejection, ok := errors.AsType[*automation.Rejection](err); ok && v.err == nil && v.batchable() {
		trimLocations(rejection)
	}
	if v.line == 0 {
		return attach.UserError(err)
	}
	if !cause.Has[*automation.Rejection](err) && v.err == nil {
		return err
	}
	return fmt.Errorf("line %d: %w", v.line, attach.UserError(err))
}

// trimLocations removes the request wrapper, which the user did not write, from the error
// locations of a single event.
func trimLocations(rejection *automation.Rejection) {
	for i, detail := range rejection.Errors {
		if len(detail.Loc) >= 3 && detail.Loc[0] == "events" && detail.Loc[2] == "event" {
			rejection.Errors[i].Loc = detail.Loc[3:]
		}
	}
}

// print prints the result of each event in a response.
func (p *publisher) print(ctx context.Context, data []byte) error {
	var list []json.RawMessage
	if err := attach.DecodeResponse(data, &list); err != nil {
		return err
	}

	var text []byte
	for _, raw := range list {
		if p.json {
			text = fmt.Appendf(text, "%s\n", escape.TerminalJSON(raw))
			continue
		}
		var event automation.Published
		if err := attach.DecodeResponse(raw, &event); err != nil {
			return err
		}
		var note string
		if event.Duplicate {
			note = " duplicate"
		}
		text = fmt.Appendf(text, "%d %s%s\n", event.Seq, terminal.Printable(strings.TrimSpace(event.ID)), note)
	}
	return p.out.write(ctx, text)
}
