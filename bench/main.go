package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"syscall"
)

// ceilingCommand is the subcommand that runs the no-op server.
const ceilingCommand = "ceiling"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	switch {
	case errors.Is(err, flag.ErrHelp):
		os.Exit(2)
	case err != nil:
		fmt.Fprintf(os.Stderr, "bench: %v\n", err)
		os.Exit(1)
	}
}

// run parses args, runs the selected scenarios and prints the report.
func run(ctx context.Context, args []string, out, progress io.Writer) error {
	if len(args) == 2 && args[0] == ceilingCommand {
		return serveCeiling(ctx, args[1])
	}
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	flags.SetOutput(progress)
	program := flags.String("hearth", "bin/hearth", "Hearth `program` to measure")
	peer := flags.String("published", "", "efema-server `program` to compare with; skipped if missing")
	data := flags.String("data", ".", "`folder` for temporary data; its disk affects the results")
	quick := flags.Bool("quick", false, "run one short round with less data (about a minute)")
	rounds := flags.Int("rounds", 0, "`number` of rounds per scenario (default 5, or 1 with -quick)")
	only := flags.String("scenario", "", "run only scenarios whose names match the regular `expression`")
	if err := flags.Parse(args); err != nil {
		return err
	}
	chosen, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-scenario: %w", err)
	}
	cfg := full
	if *quick {
		cfg = short
	}
	if *rounds > 0 {
		cfg.rounds = *rounds
	}
	b, err := newBench(cfg, *data, progress)
	if err != nil {
		return err
	}
	defer b.close()
	if b.targets, err = targets(ctx, *program, *peer); err != nil {
		return err
	}
	m, err := inspect(b.folder)
	if err != nil {
		return err
	}
	r := report{machine: m, targets: b.targets, cfg: cfg}
	if r.results, err = b.measure(ctx, filterScenarios(scenarios(cfg), chosen)); err != nil {
		return err
	}
	return r.print(out)
}
