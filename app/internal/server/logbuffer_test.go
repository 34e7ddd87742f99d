package server

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/app/internal/apptest"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// Records are buffered with their attributes. A level change applies immediately to the
// buffer and the output.
func TestLogBuffer(t *testing.T) {
	var out bytes.Buffer
	logs := NewLogBuffer(slog.LevelInfo)
	log := logs.Logger(&out)
	log.Debug("dropped")
	log.Info("listening", "url", "http://127.0.0.1:1")
	apptest.WantSignal(t, logs.changed)
	log.With("stream", "a b").WithGroup("client").Warn("refused", "address", "10.0.0.1", "error", cause.New("no", "ask"))
	logs.level.Set(slog.LevelDebug)
	log.Debug("logged\x00\xff")
	logs.level.Set(slog.LevelError)
	log.Warn("dropped")

	want := []admin.LogLine{
		{Number: 1, Level: slog.LevelInfo, Text: "listening url=http://127.0.0.1:1"},
		{Number: 2, Level: slog.LevelWarn, Text: `refused stream="a b" client.address=10.0.0.1 client.error="no; ask"`},
		{Number: 3, Level: slog.LevelDebug, Text: "logged\x00\uFFFD"},
	}
	if diff := cmp.Diff(want, logs.recent(), cmpopts.IgnoreFields(admin.LogLine{}, "Time")); diff != "" {
		t.Error(diff)
	}
	if got := strings.Count(out.String(), "\n"); got != len(want) || strings.Contains(out.String(), "dropped") || !strings.Contains(out.String(), "no; ask") {
		t.Errorf("unexpected output:\n%s", &out)
	}
}

// The buffer keeps the latest lines and truncates long ones.
func TestLogBufferLimits(t *testing.T) {
	logs := NewLogBuffer(slog.LevelInfo)
	log := logs.Logger(new(bytes.Buffer))
	for i := range maxLogLines + 10 {
		log.Info("line", "number", i+1)
	}
	lines := logs.recent()
	if len(lines) != maxLogLines || lines[0].Text != "line number=11" || lines[0].Number != 11 || lines[maxLogLines-1].Text != fmt.Sprint("line number=", maxLogLines+10) {
		t.Errorf("got %d lines from %q to %q, want the latest lines", len(lines), lines[0].Text, lines[len(lines)-1].Text)
	}
	log.Info("long", "text", strings.Repeat("ä", maxLogLineBytes))
	lines = logs.recent()
	if got := lines[len(lines)-1].Text; len(got) > maxLogLineBytes+len("…") || !strings.HasSuffix(got, "ä…") {
		t.Errorf("got %d bytes ending in %q, want a truncated line", len(got), got[len(got)-8:])
	}
}
