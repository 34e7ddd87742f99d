//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// publishPause is the time between two events of latency.
const publishPause = 20 * time.Millisecond

// latency times the publishing of single events while the relay is idle, and while it scans.
func latency(ctx context.Context, r *relay) error {
	for _, command := range [][]string{
		{"sleep", "2"},
		{r.program, "read", "mqtt", "--search=" + rareWord},
		{r.program, "read", "mqtt", "--latest-by=type"},
	} {
		var times []float64
		for range 3 {
			if err := r.restarter(ctx)(); err != nil {
				return err
			}
			more, err := publishDuring(ctx, r, command)
			if err != nil {
				return err
			}
			times = append(times, more...)
		}

		slices.Sort(times)
		fmt.Printf("an append during %q: median %.1f ms, 95th percentile %.1f ms\n", command[1:], times[len(times)/2], times[len(times)*95/100])
	}
	return nil
}

// publishDuring publishes events until a command ends, and returns the milliseconds of each.
func publishDuring(ctx context.Context, r *relay, command []string) (times []float64, err error) {
	done := make(chan error, 1)
	go func() { done <- r.command(ctx, command[0], command[1:]...).Run() }()

	for {
		start := time.Now()
		err := r.request(ctx, http.MethodPost, "/reflex/v1/streams/door/events", `{"events":[{"event":{"type":"ring"}}]}`, new(json.RawMessage))
		if err != nil {
			return nil, err
		}
		times = append(times, 1000*time.Since(start).Seconds())

		select {
		case err := <-done:
			return times, err
		case <-time.After(publishPause):
		}
	}
}
