package main

import (
	"context"
	"time"
)

// measureColumns measures frame times while scrolling a million events with four columns.
func (b *bench) measureColumns(ctx context.Context, _ string) ([]row, error) {
	folder, err := b.houseFolder(ctx)
	if err != nil {
		return nil, err
	}
	if err := b.keepView(ctx, folder, `"columns":["data.temperature","data.battery","data.humidity","data.linkquality"]`); err != nil {
		return nil, err
	}

	var all []time.Duration
	err = b.runWindowed(ctx, folder, func(*program) error {
		for range b.rounds {
			frames, err := b.framesAfter(ctx, clearSearch, inWindow(overEntries))
			if err != nil {
				return err
			}
			all = append(all, frames...)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return []row{{"longest frame while scrolling events with four columns", formatFrames(all)}}, nil
}
