package telemetry

import (
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/store"
	"hearth/relay/systemevents"
)

func TestFullDiskIsLoggedOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		logger := LimitFullDiskLog(slog.New(slog.NewTextHandler(&log, nil)))
		o := New(t.TempDir(), nil, nil, nil, systemevents.New(nil, nil, logger), logger, func() {})

		const rounds = 20 // in 140 seconds
		for run := range rounds {
			for _, err := range []error{&store.FullError{Err: io.ErrShortWrite}, io.ErrShortWrite} {
				o.ToolCalled(t.Context(), access.Client{}, eventmcp.Call{Rejection: automation.Reject(err), Err: err})
				logger.With("run", run).Error("background", "error", err)
			}
			time.Sleep(7 * time.Second)
		}

		for _, message := range []string{"refusal", "command", "tool", "background"} {
			if got := strings.Count(log.String(), "msg="+message); got != rounds+3 {
				t.Errorf("%s: got %d lines, want %d for the other error and 3 for the full disk", message, got, rounds)
			}
		}
		if got := o.RefusalCount(); got != 2*rounds {
			t.Errorf("counted %d refusals, want %d", got, 2*rounds)
		}
	})
}

func TestLogKeepsRemedy(t *testing.T) {
	var log strings.Builder
	LimitFullDiskLog(slog.New(slog.NewJSONHandler(&log, nil))).Error("read", "error", &store.CorruptError{})
	if !strings.Contains(log.String(), "hearth verify --repair") {
		t.Errorf("no remedy in %s", &log)
	}
}
