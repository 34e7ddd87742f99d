//go:build linux

// Read measures searching and saving with "hearth read", and the scans of a chart, beside sqlite3 and DuckDB.
//
// Usage:
//
//	go run ./bench/read [-only-year] [-year DAYS] [-keep FOLDER] bin/hearth PYTHON
//
// PYTHON is the path of a Python that has the package duckdb.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"time"

	"hearth/bench/internal/measure"
	"hearth/relay/relaytest/housetest"
)

const (
	days             = 59 // a million events
	smallEvents      = 10_000
	encryptedEntries = 100_000
	rounds           = 5
)

func main() {
	onlyYear := flag.Bool("only-year", false, "skip the measurements of a million events")
	yearDays := flag.Int("year", 365, "days of the long history")
	keep := flag.String("keep", "", "`folder` that keeps the long history for later runs, which then ignore -year")
	flag.Parse()
	if flag.NArg() != 2 {
		log.Fatal("usage: read [-only-year] [-year DAYS] [-keep FOLDER] HEARTH PYTHON")
	}

	program := flag.Arg(0)
	python, err := filepath.Abs(flag.Arg(1))
	if err != nil {
		log.Fatal(err)
	}

	if !*onlyYear {
		if err := run(&relay{program: program}, house.Store, fill, memory, search, saveShort, chart, latency, searchBound, goToTime, searchUnlocked); err != nil {
			log.Fatal(err)
		}
	}

	longHouse := housetest.House{End: house.End, Span: time.Duration(*yearDays) * housetest.Day}
	store := longHouse.Store
	if *keep != "" {
		store = keeping(*keep, longHouse)
	}
	if err := run(&relay{program: program, python: python}, store, year); err != nil {
		log.Fatal(err)
	}
}

// storeFunc fills a new data folder.
type storeFunc = func(ctx context.Context, dir string) error

// keeping returns a function that copies a data folder. It first stores a house there, if the folder is missing.
func keeping(kept string, house housetest.House) storeFunc {
	return func(ctx context.Context, dir string) error {
		if _, err := os.Stat(kept); errors.Is(err, fs.ErrNotExist) {
			if err := house.Store(ctx, kept); err != nil {
				return errors.Join(err, os.RemoveAll(kept))
			}
		}
		return os.CopyFS(dir, os.DirFS(kept))
	}
}

// run fills a data folder, and starts the relay on it for each step.
func run(r *relay, store storeFunc, steps ...func(context.Context, *relay) error) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	program, err := filepath.Abs(r.program)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "hearth-bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	if err := store(ctx, filepath.Join(dir, "data")); err != nil {
		return err
	}

	r.program = program
	r.dir = dir
	for _, step := range steps {
		if err := r.startWithoutDigests(ctx); err != nil {
			return err
		}

		stepErr := step(ctx, r)
		stopErr := r.process.Stop()
		if err := errors.Join(stepErr, stopErr); err != nil {
			return err
		}
	}
	return nil
}

// medians runs the tasks in turn, and returns the median seconds of each.
func medians(rounds int, tasks ...func() error) ([]float64, error) {
	samples := make([][]float64, len(tasks))
	for range rounds {
		for i, task := range tasks {
			start := time.Now()
			if err := task(); err != nil {
				return nil, err
			}
			samples[i] = append(samples[i], time.Since(start).Seconds())
		}
	}

	var result []float64
	for _, s := range samples {
		result = append(result, measure.Median(s))
	}
	return result, nil
}

// lineCounter discards its input, because a growing buffer would compete for the cores.
type lineCounter int

func (c *lineCounter) Write(p []byte) (int, error) {
	*c += lineCounter(bytes.Count(p, []byte("\n")))
	return len(p), nil
}

// countLines runs a program, and returns the number of lines that it prints.
func countLines(ctx context.Context, r *relay, program string, args ...string) (int, error) {
	var lines lineCounter
	cmd := r.command(ctx, program, args...)
	cmd.Stdout = &lines
	err := cmd.Run()
	return int(lines), err
}

// printing returns a task that runs a program, which must print the given number of lines.
func printing(ctx context.Context, r *relay, lines int, program string, args ...string) func() error {
	return func() error {
		got, err := countLines(ctx, r, program, args...)
		if err == nil && got != lines {
			return fmt.Errorf("%q printed %d lines, want %d", args, got, lines)
		}
		return err
	}
}

// goToTime times the window's request for the times of events throughout each stream.
func goToTime(ctx context.Context, r *relay) error {
	const targets = 101
	var tasks []func() error
	for i, count := range []int{r.events, smallEvents} {
		stream := []string{"batches", "small"}[i]
		var paths []string
		for target := range targets {
			var page []struct{ TS string }
			path := fmt.Sprintf("/reflex/v1/streams/%s/events?limit=1&after_seq=%d", stream, target*count/targets)
			if err := r.get(ctx, path, &page); err != nil {
				return err
			}
			paths = append(paths, "/admin/position?space=default&name="+stream+"&time="+page[0].TS)
		}

		calls := 0
		tasks = append(tasks, func() error {
			calls++
			return r.get(ctx, paths[calls%targets], new(json.Number))
		})
	}

	s, err := medians(rounds*targets, tasks...)
	if err != nil {
		return err
	}
	fmt.Printf("going to a time: %.2f ms, and %.2f ms in %d events: %.2f × the time\n", 1000*s[0], 1000*s[1], smallEvents, s[0]/s[1])
	return nil
}

// memory reports the growth of both processes' peaks over those of reading one event.
func memory(ctx context.Context, r *relay) error {
	if err := resetPeak(); err != nil { // a child inherits the peak of this process
		return err
	}

	commandBase, relayBase, err := r.peaks(ctx, "read", "small", "--last", "1")
	if err != nil {
		return err
	}

	for _, flag := range []string{"--json", "--csv", "--latest-by=type"} {
		if err := r.restarter(ctx)(); err != nil {
			return err
		}

		start := time.Now()
		commandPeak, relayPeak, err := r.peaks(ctx, "read", "mqtt", "--search", "received", flag)
		if err != nil {
			return err
		}
		fmt.Printf("everything matches, %s: %.1f s, adds %.0f MiB to the command and %.0f MiB to the relay\n",
			flag, time.Since(start).Seconds(), commandPeak-commandBase, relayPeak-relayBase)
	}
	return nil
}

func searchUnlocked(ctx context.Context, r *relay) error {
	matches, err := countLines(ctx, r, "grep", rareWord, "encrypted")
	if err != nil {
		return err
	}

	s, err := medians(rounds,
		printing(ctx, r, matches, r.program, "read", "encrypted", "--passphrase-file", "passphrase", "--search", rareWord),
		printing(ctx, r, 0, r.program, "read", "encrypted", "--passphrase-file", "passphrase", "--last", "0"),
	)
	if err != nil {
		return err
	}
	fmt.Printf("%d encrypted entries: %.2f s, of which starting and unlocking take %.2f s: %.0f entries/s\n", encryptedEntries, s[0], s[1], encryptedEntries/(s[0]-s[1]))
	return nil
}
