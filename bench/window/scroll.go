package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Widget positions at the default window size.
const (
	overEntries = "mousemove --window %w 960 600"
	onScrollBar = "mousemove --window %w 1158 193"
)

// dragBack returns the scroll bar under the pointer to the top. Home would go to the list of streams.
const dragBack = "sleep 1 mousedown 1 mousemove_relative -- 0 -10 sleep 0.2 mousemove_relative -- 0 -300 sleep 0.2 mouseup 1"

// measureScrolling measures frame times while scrolling a long stream.
func (b *bench) measureScrolling(ctx context.Context, fixture string) ([]row, error) {
	var rows []row
	err := b.runWindowed(ctx, fixture, func(*program) error {
		for _, line := range []string{"key ctrl+2", "sleep 3"} {
			if err := b.display.input(ctx, line); err != nil {
				return err
			}
		}
		for _, c := range []struct{ label, position, input, rewind string }{
			// Fast wheel scrolling, and a steady drag of the scroll bar.
			{"wheel", overEntries, "click --repeat 1000 --delay 10 5", "click --repeat 1000 --delay 1 4"},
			{"scroll bar", onScrollBar, "mousedown 1 " + strings.Repeat("mousemove_relative 0 1 sleep 0.03 ", 250) + "mouseup 1", dragBack},
		} {
			var frames []time.Duration
			for range b.rounds {
				if err := b.display.input(ctx, inWindow(c.position)); err != nil {
					return err
				}
				time.Sleep(settleTime)
				times, err := b.frameTimes(ctx, c.input)
				if err != nil {
					return err
				}
				frames = append(frames, times...)
				if err := b.display.input(ctx, c.rewind); err != nil {
					return err
				}
			}
			rows = append(rows, row{"longest frame while scrolling by " + c.label, formatFrames(frames)})
		}
		return nil
	})
	return rows, err
}

func formatFrames(frames []time.Duration) string {
	return fmt.Sprintf("%s (%d frames; p99 %s, median %s)",
		formatMillis(slices.Max(frames)), len(frames), formatMillis(percentile(frames, 99)), formatMillis(percentile(frames, 50)))
}

// inWindow directs an xdotool command at Hearth's window.
func inWindow(line string) string {
	return "search --onlyvisible --name ^Hearth$ " + strings.ReplaceAll(line, "%w", "%1")
}

// frameTimes returns the intervals between screen changes while input runs.
func (b *bench) frameTimes(ctx context.Context, input string) ([]time.Duration, error) {
	watchCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	errc := make(chan error, 1)
	go func() {
		errc <- b.display.input(ctx, input)
		cancel()
	}()
	var changes []time.Time
	b.display.watch(watchCtx, func(at time.Time) { changes = append(changes, at) }) // until the input ends
	if err := <-errc; err != nil {
		return nil, err
	}
	if len(changes) < 3 {
		return nil, errors.New("the list did not scroll")
	}
	var gaps []time.Duration
	for i, at := range changes[2:] { // skip the initial screen and the delay before the first step
		gaps = append(gaps, at.Sub(changes[i+1]))
	}
	return gaps, nil
}

func percentile(times []time.Duration, percent int) time.Duration {
	sorted := slices.Sorted(slices.Values(times))
	return sorted[(len(sorted)-1)*percent/100]
}
