package main

import "time"

// config sets the duration and data sizes of a benchmark run.
type config struct {
	rounds   int           // per scenario; odd, so that the median is a real sample
	warmup   time.Duration // time to fill caches and create the WAL
	duration time.Duration // measurement time per trial
	entries  int           // entries in the history fixture
	catchUp  int           // entries read by the catch-up scenarios
	waiters  int           // idle long polls
}

var (
	// full is the default.
	full = config{
		rounds: 5, warmup: 300 * time.Millisecond, duration: 1500 * time.Millisecond,
		entries: 1_000_000, catchUp: 200_000, waiters: 10_000,
	}

	// short is for -quick.
	short = config{
		rounds: 1, warmup: 100 * time.Millisecond, duration: 400 * time.Millisecond,
		entries: 100_000, catchUp: 50_000, waiters: 2_000,
	}
)
