// Command folders benchmarks "hearth sync": speed beside Syncthing, bytes transferred and
// stored, slow lines, CPU time, memory and scaling; and WebDAV for phones beside rclone. It
// needs Linux and a network namespace with only loopback.
//
// A timed trial starts two connected, idle computers, moves files into one folder,
// and waits until the other folder has them all.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"
)

func main() {
	var names []string
	for _, s := range scenarios {
		names = append(names, s.name)
	}

	forPhones := func(name string) bool { return strings.HasPrefix(name, "phone-") }
	defaults := slices.DeleteFunc(slices.Clone(names), forPhones)

	var b bench
	only := flag.String("only", strings.Join(defaults, ","), "scenarios to run")
	flag.IntVar(&b.rounds, "rounds", 3, "rounds of each comparison; the median counts")
	flag.IntVar(&b.shrink, "shrink", 1, "divide each workload by this, for a quick check")
	flag.StringVar(&b.earlier.program, "earlier", "", "an earlier Hearth `program`, which joins the comparisons with Syncthing")
	flag.StringVar(&b.tree, "tree", "", "the `directory` that the scenarios tree-300 and tree-1000 copy")
	flag.DurationVar(&b.idle, "idle", 2*time.Minute, "idle time to measure; less than an hour is extrapolated")
	flag.Parse()

	selected := strings.Split(*only, ",")
	unknown := slices.ContainsFunc(selected, func(name string) bool { return !slices.Contains(names, name) })
	outOfRange := b.rounds < 1 || b.shrink < 1 || b.idle <= 0
	if flag.NArg() != 2 || outOfRange || unknown {
		fmt.Fprintf(os.Stderr, "Usage: folders [-only %s] [-rounds N] [-shrink N] [-earlier PROGRAM] [-tree DIR] [-idle DURATION] HEARTH SCRATCH_DIR\n", strings.Join(names, ","))
		os.Exit(2)
	}
	b.hearth = hearth{program: flag.Arg(0)}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := b.run(ctx, flag.Arg(1), selected)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "folders:", err)
		os.Exit(1)
	}
}

// bench is one run of the benchmark.
type bench struct {
	hearth, earlier hearth
	idle            time.Duration
	rounds, shrink  int
	scratch, tree   string
}

func (b *bench) run(ctx context.Context, parent string, selected []string) (err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp }) {
		return errors.New(`this network namespace has more than loopback; use "make bench-folders"`)
	}

	b.scratch, err = os.MkdirTemp(parent, "folders-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(b.scratch)) }()

	fmt.Println("| Measure | Result | Details |\n|---|---:|---|")
	for _, s := range scenarios {
		if !slices.Contains(selected, s.name) {
			continue
		}
		if err := s.run(b, ctx, s.workload.shrunk(b.shrink)); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}
