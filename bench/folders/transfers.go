package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	// Edits start when a transfer has moved underWay bytes, and the first late one ends a trial.
	underWay     = 2e6
	maxEditPairs = 5
	editTimeout  = 20 * time.Second

	// The weak line carries 50 MB before a trial gives up.
	weakMbits = 2
	uptime    = 40 * time.Second
	downtime  = 10 * time.Second
	maxDrops  = 4
)

// editDuring times edits on both computers during an upload, and then during a download.
func editDuring(mbits int) func(*bench, context.Context, workload) error {
	speed := fmt.Sprintf("at %d Mbit/s", mbits)
	if mbits == 0 {
		speed = "at full speed"
	}

	return func(b *bench, ctx context.Context, w workload) error {
		for _, d := range []direction{upload, download} {
			var edits [2][]float64
			err := b.transfer(ctx, w, d, mbits, func(ctx context.Context, t *trial) (err error) {
				edits, err = t.editBothSides(ctx, d)
				return err
			})
			if err != nil {
				return err
			}

			slowest := slices.Max(slices.Concat(edits[:]...))
			result := fmt.Sprintf("%.2f s", slowest)
			if slowest >= editTimeout.Seconds() {
				result = fmt.Sprintf("> %.0f s", editTimeout.Seconds())
			}
			fmt.Printf("| slowest edit during the %s of %s %s | %s | to the linked computer: %.2f s; from it: %.2f s |\n",
				d.name, w, speed, result, edits[0], edits[1])
		}
		return nil
	}
}

// editBothSides edits a file on both sides at once, repeatedly, while the transfer is on the
// line. It returns the delays of each side's edits in seconds.
func (t *trial) editBothSides(ctx context.Context, d direction) (edits [2][]float64, err error) {
	for len(edits[0]) < maxEditPairs {
		if err := sleep(ctx, 200*time.Millisecond); err != nil {
			return edits, err
		}
		moved, err := d.moved(ctx)
		if err != nil {
			return edits, err
		}
		if moved < underWay {
			continue
		}
		if moved >= t.size {
			break
		}

		delays, err := t.timeEditPair(ctx, 1000+len(edits[0]))
		if err != nil {
			return edits, err
		}
		for i, delay := range delays {
			edits[i] = append(edits[i], delay.Seconds())
		}
		if slices.Max(delays[:]) >= editTimeout {
			break
		}
	}

	if len(edits[0]) == 0 {
		return edits, errors.New("the transfer ended before the first edit; use a smaller -shrink")
	}
	return edits, nil
}

// timeEditPair writes size bytes to a file on each side, and waits at most editTimeout until
// the other side has them.
func (t *trial) timeEditPair(ctx context.Context, size int) (delays [2]time.Duration, err error) {
	results := make(chan error)
	for i, side := range sides {
		go func() {
			start := time.Now()
			name := "/note-" + side
			err := writeRandom(t.dir, side+name, size)
			if err == nil {
				_, err = t.arrivesWithin(ctx, editTimeout, sides[1-i]+name, size)
			}
			delays[i] = time.Since(start)
			results <- err
		}()
	}

	err = errors.Join(<-results, <-results)
	return delays, err
}

// countWithDrops counts the bytes that a transfer moves over a line that fails regularly.
func countWithDrops(d direction) func(*bench, context.Context, workload) error {
	return func(b *bench, ctx context.Context, w workload) error {
		return b.transfer(ctx, w, d, weakMbits, func(ctx context.Context, t *trial) error {
			start := time.Now()
			drops, arrived, err := t.dropUntilArrival(ctx, d)
			if err != nil {
				return err
			}
			moved, err := d.moved(ctx)
			if err != nil {
				return err
			}

			result := fmt.Sprintf("%.1f MB", float64(moved)/1e6)
			if !arrived {
				result = "unfinished after " + result
			}
			fmt.Printf("| moved for the %s of %s at %d Mbit/s, with drops | %s | %d drops in %.0f s |\n",
				d.name, w, weakMbits, result, drops, time.Since(start).Seconds())
			return nil
		})
	}
}

// dropUntilArrival interrupts the line until the file has arrived or maxDrops is reached.
func (t *trial) dropUntilArrival(ctx context.Context, d direction) (drops int, arrived bool, err error) {
	for {
		arrived, err = t.arrivesWithin(ctx, uptime, d.to+"/"+fileName(0), t.size)
		if arrived {
			_, err = output(t.diff(ctx, "b"))
		}
		if arrived || err != nil || drops == maxDrops {
			return drops, arrived, err
		}

		if err := shell(ctx, dropScript); err != nil {
			return 0, false, err
		}
		drops++

		if err := sleep(ctx, downtime); err != nil {
			return 0, false, err
		}
		if err := shell(ctx, resumeScript); err != nil {
			return 0, false, err
		}
	}
}
