package server

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
)

const (
	// maxLogLines is the number of lines kept for the window: hours of normal operation,
	// or enough context for a failure.
	maxLogLines = 1000

	// maxLogLineBytes limits one line. The longest lines are stack traces, whose ends
	// matter least.
	maxLogLineBytes = 8 << 10
)

// LogBuffer keeps the most recent log lines and holds the current log level.
type LogBuffer struct {
	level   slog.LevelVar
	changed chan struct{} // signaled after a line is added

	mu    sync.Mutex
	lines []admin.LogLine // ring buffer; when full, the oldest line is at next
	next  int
	count uint64
}

// NewLogBuffer returns an empty buffer with the given log level.
func NewLogBuffer(level slog.Level) *LogBuffer {
	b := &LogBuffer{changed: make(chan struct{}, 1)}
	b.level.Set(level)
	return b
}

// Logger returns a logger that writes to both out and the buffer.
func (b *LogBuffer) Logger(out io.Writer) *slog.Logger {
	text := new(bytes.Buffer)
	return slog.New(&teeHandler{
		logs: b, mu: new(sync.Mutex), text: text,
		output:    slog.NewTextHandler(out, &slog.HandlerOptions{Level: &b.level, ReplaceAttr: cause.LogAttr}),
		formatter: slog.NewTextHandler(text, &slog.HandlerOptions{Level: &b.level, ReplaceAttr: attrsOnly}),
	})
}

// Apply sets the log level if change has one. A nil buffer ignores it.
func (b *LogBuffer) Apply(change admin.DesktopChange) {
	if b != nil && change.LogLevel != nil {
		b.level.Set(*change.LogLevel)
	}
}

// recent returns the buffered lines, oldest first.
func (b *LogBuffer) recent() []admin.LogLine {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Concat(b.lines[b.next:], b.lines[:b.next])
}

func (b *LogBuffer) add(line admin.LogLine) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.count++
	line.Number = b.count
	if len(b.lines) < maxLogLines {
		b.lines = append(b.lines, line)
	} else {
		b.lines[b.next] = line
		b.next = (b.next + 1) % maxLogLines
	}
	wake.Signal(b.changed)
}

// teeHandler sends records to an output handler and a LogBuffer.
type teeHandler struct {
	logs              *LogBuffer
	output, formatter slog.Handler

	mu   *sync.Mutex // guards text; shared with derived handlers
	text *bytes.Buffer
}

// Enabled implements [slog.Handler].
func (h *teeHandler) Enabled(_ context.Context, level slog.Level) bool {
	return level >= h.logs.level.Level()
}

// Handle implements [slog.Handler].
func (h *teeHandler) Handle(ctx context.Context, r slog.Record) error {
	h.logs.add(admin.LogLine{Time: r.Time, Level: r.Level, Text: h.format(ctx, r)})
	return h.output.Handle(ctx, r)
}

// format renders a record without its time and level.
func (h *teeHandler) format(ctx context.Context, r slog.Record) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.text.Reset()
	_ = h.formatter.Handle(ctx, r) // writing to a bytes.Buffer cannot fail
	line := strings.TrimSpace(r.Message + " " + strings.TrimSpace(h.text.String()))
	return strings.ToValidUTF8(escape.Abbreviate(line, maxLogLineBytes), "\uFFFD")
}

// WithAttrs implements [slog.Handler].
func (h *teeHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	clone := *h
	clone.output, clone.formatter = h.output.WithAttrs(attrs), h.formatter.WithAttrs(attrs)
	return &clone
}

// WithGroup implements [slog.Handler].
func (h *teeHandler) WithGroup(name string) slog.Handler {
	clone := *h
	clone.output, clone.formatter = h.output.WithGroup(name), h.formatter.WithGroup(name)
	return &clone
}

// attrsOnly drops the built-in time, level and message attributes, and adds the hints of errors.
func attrsOnly(groups []string, a slog.Attr) slog.Attr {
	if len(groups) == 0 && (a.Key == slog.TimeKey || a.Key == slog.LevelKey || a.Key == slog.MessageKey) {
		return slog.Attr{}
	}
	return cause.LogAttr(groups, a)
}
