package systemevents

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/reflex/actions"
)

// A problem that comes and goes is retried until it is delivered, and then repeated daily.
func TestProblemsDoNotFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		var sent []time.Duration
		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Hour+time.Second)
		defer cancel()
		NewProblemReporter(ProblemOptions{
			Logger: slog.New(slog.DiscardHandler),
			Settings: func() actions.Settings {
				return actions.Settings{Channels: map[string]actions.Channel{"phone": {Problems: true}, "other": {}}}
			},
			Problems: func() []Problem {
				if time.Since(start)%time.Minute != 0 {
					return nil
				}
				return []Problem{{Title: "disk", Text: time.Now().String()}}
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
