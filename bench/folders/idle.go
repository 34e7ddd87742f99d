package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"hearth/bench/internal/measure"
)

const (
	// idleSettle is the time in which a relay verifies its data and saves what the setup has changed.
	idleSettle = 310 * time.Second

	// sensorEvents events are published, eventPause apart, so that the rule sees each alone.
	sensorEvents = 1000
	eventPause   = 20 * time.Millisecond

	sensorStream = "sensors"
	sensorEvent  = `{"type":"reading","sensor":"garage","celsius":21.5}`
	idleRule     = `{"name":"leak","when":{"filter":{"kind":"on","types":["leak"]}},"then":{"action":"notify","params":{"text":"Water"}}}`
)

// household is a relay with a synced folder, a linked computer, a rule and a backup plan.
type household struct{ hearth }

func (h household) start(ctx context.Context, t *trial) error {
	if err := h.startLinked(ctx, t); err != nil {
		return err
	}
	for _, side := range sides {
		if _, err := output(h.sync(ctx, t, side, "--once")); err != nil {
			return err
		}
		if err := t.spawn(ctx, h.command(ctx, t, side, "sync", "--all"), side); err != nil {
			return err
		}
	}

	if err := os.WriteFile(t.path("rule.json"), []byte(idleRule), 0o600); err != nil {
		return err
	}
	if err := os.Mkdir(t.path("backups"), 0o700); err != nil {
		return err
	}
	if _, err := output(h.command(ctx, t, "a", applyRule(t)...)); err != nil {
		return err
	}
	_, err := output(h.command(ctx, t, "a", "backup", t.path("backups"), "--every", "24h"))
	return err
}

// applyRule returns the arguments that install the household's rule.
func applyRule(t *trial) []string {
	return []string{"rules", "apply", t.path("rule.json"), "--stream", sensorStream}
}

// idleRelay measures the relay's computer while nothing changes. Syncthing runs at the same time,
// so other work on the computer affects both alike. The line gives mDNS an interface.
func (b *bench) idleRelay(ctx context.Context, w workload) error {
	ours := &trial{system: household{hearth{program: b.hearth.program, far: true}}, workload: w, extraTime: b.idle}
	theirs := &trial{system: syncthing{far: true, idle: true}, workload: w, extraTime: b.idle}
	report := func(ctx context.Context) error { return b.reportIdleRelay(ctx, ours, theirs) }

	return withLine(ctx, 0, func() error {
		return theirs.run(ctx, b.scratch, theirs.measureFirstSync, func(ctx context.Context) error {
			return ours.run(ctx, b.scratch, ours.measureFirstSync, report)
		})
	})
}

func (b *bench) reportIdleRelay(ctx context.Context, ours, theirs *trial) error {
	if err := sleep(ctx, idleSettle); err != nil {
		return err
	}

	processes := &trial{pids: []int{ours.pids[0], ours.pids[2], theirs.pids[0]}}
	before, err := processes.wakeups()
	if err != nil {
		return err
	}
	var quiet time.Duration
	var writes []string
	cpu, err := processes.cpuDuring(func() (err error) {
		quiet, writes, err = watchWrites(ctx, ours.path("a-data"), b.idle)
		return err
	})
	if err != nil {
		return err
	}
	wakeups, err := processes.wakeups()
	if err != nil {
		return err
	}

	for i := range cpu {
		cpu[i] /= b.idle.Hours()
		wakeups[i] = (wakeups[i] - before[i]) / b.idle.Seconds()
	}
	fmt.Printf("| idle CPU time, relative to Syncthing | %.1f × | relay, sync and Syncthing: %.2f s an hour, %.1f wake-ups a second |\n",
		(cpu[0]+cpu[1])/cpu[2], cpu, wakeups)
	fmt.Printf("| longest time without a write, of %s | %s | writes: %q |\n", b.idle, quiet.Round(time.Second), writes)
	return nil
}

// wakeups returns how often the threads of each process have gone to sleep.
func (t *trial) wakeups() ([]float64, error) {
	counts := make([]float64, len(t.pids))
	for i, pid := range t.pids {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", pid)) // the pattern is valid
		for _, thread := range threads {
			n, err := measure.ProcField(thread, "voluntary_ctxt_switches")
			if err != nil {
				return nil, err
			}
			counts[i] += float64(n)
		}
	}
	return counts, nil
}

// watchWrites looks at the modification times in dir each second for d. It returns the longest
// time without a change, and a description of each change.
func watchWrites(ctx context.Context, dir string, d time.Duration) (quiet time.Duration, writes []string, err error) {
	start := time.Now()
	last := start
	for time.Since(start) < d {
		if err := sleep(ctx, time.Second); err != nil {
			return 0, nil, err
		}
		newest, err := newestFile(dir)
		if err != nil {
			return 0, nil, err
		}

		if at := newest.ModTime(); at.After(last) {
			quiet = max(quiet, at.Sub(last))
			last = at
			writes = append(writes, fmt.Sprint(newest.Name(), " after ", at.Sub(start).Round(time.Second)))
		}
	}
	return max(quiet, time.Since(last)), writes, nil
}

// newestFile returns the file or directory that was modified last.
func newestFile(dir string) (fs.FileInfo, error) {
	newest, err := os.Stat(dir)
	if err != nil {
		return nil, err
	}

	err = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // its directory shows the change
			return nil
		}
		if err == nil && info.ModTime().After(newest.ModTime()) {
			newest = info
		}
		return err
	})
	return newest, err
}

// sensor compares the bytes that the relay writes per event, with and without a rule that does not match.
// Both use one stream, because the place of a stream in the database changes the cost of an append.
func (b *bench) sensor(ctx context.Context, w workload) error {
	t := &trial{system: household{b.hearth}, workload: w}
	return t.run(ctx, b.scratch, t.measureFirstSync, func(ctx context.Context) error {
		sizes := make(map[string][]float64)
		for range b.rounds {
			for _, args := range [][]string{{"rules", "archive", "leak"}, applyRule(t)} {
				if _, err := output(b.hearth.command(ctx, t, "a", args...)); err != nil {
					return err
				}
				size, err := b.bytesPerEvent(ctx, t)
				if err != nil {
					return err
				}
				sizes[args[1]] = append(sizes[args[1]], size/1000)
			}
		}

		fmt.Printf("| written per event with a rule that does not match, relative to no rule | %.2f × | %.1f kB and %.1f kB |\n",
			measure.Median(sizes["apply"])/measure.Median(sizes["archive"]), sizes["apply"], sizes["archive"])
		return nil
	})
}

func (b *bench) bytesPerEvent(ctx context.Context, t *trial) (float64, error) {
	counters := fmt.Sprintf("/proc/%d/io", t.pids[0])
	before, err := measure.ProcField(counters, "write_bytes")
	if err != nil {
		return 0, err
	}

	events := max(sensorEvents/b.shrink, 1)
	if err := b.hearth.publishSingly(ctx, t, events); err != nil {
		return 0, err
	}

	after, err := measure.ProcField(counters, "write_bytes")
	return float64(after-before) / float64(events), err
}

// publishSingly publishes n events, each after the previous event is stored.
func (h hearth) publishSingly(ctx context.Context, t *trial, n int) error {
	cmd := h.command(ctx, t, "a", "publish", sensorStream, "-")
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	positions := bufio.NewScanner(stdout)
	for range n {
		fmt.Fprintln(stdin, sensorEvent)
		if !positions.Scan() {
			break
		}
		time.Sleep(eventPause)
	}
	stdin.Close()
	return cmd.Wait()
}
