// Command window benchmarks Hearth's window: time to first frame, idle CPU use, frame
// times while scrolling and searching, and the time of a chart. It needs Xvfb, openbox and xdotool.
//
// It measures an unmodified binary through the Xvfb framebuffer and /proc.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"text/tabwriter"
)

func main() {
	rounds := flag.Int("rounds", 5, "number of rounds; the median is reported")
	only := flag.String("only", "", "run one measurement: startup, idle, scrolling, search, columns or chart")
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(), "Usage: window [--rounds N] [--only NAME] HEARTH")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() != 1 || *rounds < 1 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, flag.Arg(0), *rounds, *only)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "window:", err)
		os.Exit(1)
	}
}

// run takes the measurements and prints them.
func run(ctx context.Context, program string, rounds int, only string) (err error) {
	program, err = filepath.Abs(program)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "hearth-window-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	b := &bench{program: program, scratch: scratch, rounds: rounds}
	rows, err := b.measure(ctx, only)
	if err != nil {
		return err
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	for _, r := range rows {
		fmt.Fprintf(table, "%s\t%s\n", r.label, r.value)
	}
	return table.Flush()
}
