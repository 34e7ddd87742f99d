package streams

import (
	"context"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
)

// keptHeads covers the reloads until a linked window learns that its relay has restarted.
const keptHeads = 64

// restartCheck detects a restore after the relay has restarted. Comparing heads is not enough,
// because a busy stream can pass its old head before the window reconnects.
type restartCheck struct {
	started time.Time      // of the relay, at the last run or reset
	heads   []admin.Stream // as the log has shown them, newest first
}

// reset forgets the heads of a log that starts again. Earlier restarts cannot affect that log.
func (c *restartCheck) reset(env *shell.Env) { *c = restartCheck{started: env.Started} }

// isCurrent reports whether the last run or reset knew of the relay's latest start.
func (c *restartCheck) isCurrent(env *shell.Env) bool { return c.started.Equal(env.Started) }

func (c *restartCheck) add(s admin.Stream) {
	if len(c.heads) == 0 || c.heads[0].Head != s.Head {
		c.heads = slices.Insert(c.heads[:min(len(c.heads), keptHeads-1)], 0, s)
	}
}

// run calls reopen if the relay has restarted, unless it still has the last heads from before that.
func (c *restartCheck) run(env *shell.Env, reopen func()) {
	restarted := !c.started.IsZero() && !c.isCurrent(env)
	c.started = env.Started
	if !restarted {
		return
	}

	i := slices.IndexFunc(c.heads, func(s admin.Stream) bool { return s.WrittenAt.Before(c.started) })
	if i < 0 {
		reopen()
		return
	}

	// The newest of these heads may itself come from the backup.
	old := slices.Clone(c.heads[i:min(i+2, len(c.heads))])
	env.RunAsync(func(ctx context.Context) (func(), error) {
		for _, s := range old {
			verdict, err := env.Owner.Check(ctx, s.StreamRef, admin.HeadCursor(s))
			if verdict.Answer != admin.AnswerEntries {
				return reopen, err
			}
		}
		return func() {}, nil
	}, func(error) { reopen() })
}
