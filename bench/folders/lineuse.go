package main

import (
	"context"
	"fmt"
	"math"
	"os"
	"strings"
	"sync"
	"time"
)

const sampleInterval = 250 * time.Millisecond

// recordLine appends to t.lineUse the percentage of the line's rate that reaches the
// receiver in each interval, until stop is called.
func (t *trial) recordLine(ctx context.Context) (stop func()) {
	if t.mbits == 0 {
		return func() {}
	}

	ctx, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	group.Go(func() {
		if err := t.sampleLine(ctx); ctx.Err() == nil {
			t.fail(err)
		}
	})
	return func() {
		cancel()
		group.Wait()
	}
}

func (t *trial) sampleLine(ctx context.Context) error {
	for {
		start := time.Now()
		before, err := t.received()
		if err != nil {
			return err
		}
		if err := sleep(ctx, sampleInterval); err != nil {
			return err
		}
		after, err := t.received()
		if err != nil {
			return err
		}

		mbits := float64(after-before) * 8 / 1e6 / time.Since(start).Seconds()
		t.lineUse = append(t.lineUse, int(math.Round(100*mbits/t.mbits)))
	}
}

// received returns the bytes that have reached the receiver's computer. Unlike [direction.moved],
// it starts no process.
func (t *trial) received() (bytes int, err error) {
	receiver := t.pids[len(t.pids)-1]
	if t.upload {
		receiver = t.pids[0]
	}

	table, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/dev", receiver))
	if err != nil {
		return 0, err
	}

	_, counters, _ := strings.Cut(string(table), "wan:")
	_, err = fmt.Sscan(counters, &bytes)
	return bytes, err
}
