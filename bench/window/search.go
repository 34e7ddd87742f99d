package main

import (
	"context"
	"fmt"
	"time"
)

// searchWheel scrolls for a second. A search in which a million events match takes longer.
const searchWheel = "click --repeat 100 --delay 10 5"

// clearSearch shows Streams, and leaves the keyboard in the empty search field.
const clearSearch = "key ctrl+2 sleep 1 key ctrl+g ctrl+f Escape sleep 2"

// minSearchCPU is the share of a core that tells a running search from an idle window.
const minSearchCPU = 0.4

// measureSearch measures frame times while scrolling a million events, without a search and
// during a search.
func (b *bench) measureSearch(ctx context.Context, _ string) ([]row, error) {
	folder, err := b.houseFolder(ctx)
	if err != nil {
		return nil, err
	}

	var plain, searching []time.Duration
	err = b.runWindowed(ctx, folder, func(p *program) error {
		for range b.rounds {
			frames, err := b.framesAfter(ctx, clearSearch, inWindow(overEntries))
			if err != nil {
				return err
			}
			plain = append(plain, frames...)

			frames, err = b.framesAfter(ctx, "type data", "sleep 0.2") // every event matches
			if err != nil {
				return err
			}
			searching = append(searching, frames...)

			if err := checkSearchContinues(ctx, p); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	return []row{
		{"longest frame while scrolling events", formatFrames(plain)},
		{"the same during a search", formatFrames(searching)},
	}, nil
}

// checkSearchContinues fails unless the search, which pauses for scrolling, has work left and resumes it.
func checkSearchContinues(ctx context.Context, p *program) error {
	time.Sleep(300 * time.Millisecond) // the last frames and the pause end
	share, err := p.cpuShare(ctx, 500*time.Millisecond)
	if err == nil && share < minSearchCPU {
		return fmt.Errorf("no search ran after the scrolling: Hearth used %s", formatCPU(share))
	}
	return err
}

// framesAfter sends some lines of input, and then returns the frame times of searchWheel.
func (b *bench) framesAfter(ctx context.Context, lines ...string) ([]time.Duration, error) {
	for _, line := range lines {
		if err := b.display.input(ctx, line); err != nil {
			return nil, err
		}
	}
	return b.frameTimes(ctx, searchWheel)
}
