package main

import (
	"context"
	"fmt"
	"time"

	"hearth/bench/internal/measure"
)

// quietTime is how long a process must be idle before its work counts as done.
const quietTime = time.Second

// measureChart measures the time from opening Streams until a grouped chart of a million events is
// drawn, and the memory that it adds to the window with its relay.
func (b *bench) measureChart(ctx context.Context, _ string) (rows []row, err error) {
	folder, err := b.houseFolder(ctx)
	if err != nil {
		return nil, err
	}

	for _, field := range []string{"data.temperature", "data.ENERGY.Power"} {
		var times []time.Duration
		var added float64
		for range b.rounds {
			if err := b.keepView(ctx, folder, fmt.Sprintf(`"group":"type","chart":%q`, field)); err != nil {
				return nil, err
			}

			err := b.run(ctx, folder, func(p *program) error {
				took, memory, err := b.openStreams(ctx, p)
				times = append(times, took)
				added = max(added, memory)
				return err
			})
			if err != nil {
				return nil, err
			}
		}

		rows = append(rows,
			row{"chart of " + field + " by type", formatMillis(measure.Median(times))},
			row{"its added memory", fmt.Sprintf("%.0f MiB", added)},
		)
	}
	return rows, nil
}

// openStreams shows Streams before the relay starts to verify them. It returns how long the program
// then works, and the growth of its peak memory in MiB.
func (b *bench) openStreams(ctx context.Context, p *program) (took time.Duration, added float64, err error) {
	if err := b.display.waitForWindow(ctx); err != nil {
		return 0, 0, err
	}
	if _, err := p.waitIdle(ctx); err != nil {
		return 0, 0, err
	}
	before, err := measure.Memory(p.process.PID(), "VmRSS")
	if err != nil {
		return 0, 0, err
	}

	start := time.Now()
	if err := b.display.input(ctx, "key ctrl+2"); err != nil {
		return 0, 0, err
	}
	end, err := p.waitIdle(ctx)
	if err != nil {
		return 0, 0, err
	}

	peak, err := measure.Memory(p.process.PID(), "VmHWM")
	return end.Sub(start), peak - before, err
}
