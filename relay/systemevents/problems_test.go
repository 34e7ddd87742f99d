package systemevents

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/admin/problem"
	"hearth/relay/automation/actions"
)

// A problem that comes and goes is retried until it is delivered, and then repeated daily.
func TestProblemsDoNotFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var sent []time.Duration
		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Hour+time.Second)
		defer cancel()
		NewProblemReporter(ProblemOptions{
			Dir: t.TempDir(), Awake: func() time.Duration { return time.Since(start) },
			Logger: slog.New(slog.DiscardHandler),
			Settings: func() actions.Settings {
				return actions.Settings{Channels: map[string]actions.Channel{"phone": {Problems: true}, "other": {}}}
			},
			Changed:  func() {},
			Messages: messages,
			Problems: func() problem.List {
				if time.Since(start)%time.Minute != 0 {
					return nil
				}
				return problem.List{{Code: problem.DiskLow, Title: time.Now().String()}}
			},
			Push: func(context.Context, actions.Channel, string, string) error {
				if sent = append(sent, time.Since(start)); len(sent) == 1 {
					return errors.New("unreachable")
				}
				return nil
			},
		}).Run(ctx)
		if want := []time.Duration{time.Minute, 6 * time.Minute, 24*time.Hour + 6*time.Minute}; !slices.Equal(sent, want) {
			t.Errorf("sent at %v, want %v", sent, want)
		}
	})
}

func messages(_ context.Context, list problem.List) (all []Message) {
	for _, p := range list {
		all = append(all, Message{Kind: string(p.Code), Title: p.Title})
	}
	return all
}

func TestUnsentMessagesWithoutKindStayApart(t *testing.T) {
	dir := t.TempDir()
	stored := `[{"channel":"phone","title":"Hearth: disk full"},{"channel":"phone","title":"Hearth: backup failed"}]`
	if err := os.WriteFile(filepath.Join(dir, "unsent.json"), []byte(stored), 0o600); err != nil {
		t.Fatal(err)
	}

	q := loadUnsent(dir, slog.New(slog.DiscardHandler))
	q.remove(q.list()[0])
	if left := q.list(); len(left) != 1 || left[0].Title != "Hearth: backup failed" {
		t.Errorf("got %v, want only the second message", left)
	}
}

// A problem that often ends by itself is sent only once it has lasted without a break.
func TestPassingProblemIsNotSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var sent []time.Duration
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour+time.Second)
		defer cancel()
		NewProblemReporter(ProblemOptions{
			Dir: t.TempDir(), Awake: func() time.Duration { return time.Since(start) },
			Logger: slog.New(slog.DiscardHandler), Changed: func() {}, Messages: messages,
			Settings: func() actions.Settings {
				return actions.Settings{Channels: map[string]actions.Channel{"phone": {Problems: true}}}
			},
			Problems: func() problem.List {
				if time.Since(start) == 10*time.Minute {
					return nil
				}
				return problem.List{{Code: problem.FolderStopped}}
			},
			Push: func(context.Context, actions.Channel, string, string) error {
				sent = append(sent, time.Since(start))
				return nil
			},
		}).Run(ctx)
		if want := []time.Duration{10*time.Minute + problemCheckInterval + problemDelay}; !slices.Equal(sent, want) {
			t.Errorf("sent at %v, want %v", sent, want)
		}
	})
}
