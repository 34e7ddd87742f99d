package main

import (
	"context"
	"regexp"
	"slices"
)

const (
	// smallEntry is a typical entry size in bytes.
	smallEntry = 256

	// largeEntry is about the size of an image preview.
	largeEntry = 1 << 20

	// batchEntries is the batch size in batched scenarios.
	batchEntries = 100

	// stream is the stream name in single-stream scenarios.
	stream = "bench"
)

// unit is the unit of a scenario's value.
type unit struct {
	name          string
	decimals      int
	lowerIsBetter bool
}

var (
	requestRate  = unit{name: "requests/s"}
	batchRate    = unit{name: "batches/s"}
	entryRate    = unit{name: "entries/s"}
	eventRate    = unit{name: "events/s"}
	milliseconds = unit{name: "ms", decimals: 2, lowerIsBetter: true}
	kibibytes    = unit{name: "KiB", decimals: 1, lowerIsBetter: true}
)

// scenario is a workload that runs against each target.
type scenario struct {
	name  string // ID for -scenario
	title string // for the table
	unit  unit

	// skips lists the targets to which the scenario does not apply.
	skips []kind

	// data is the initial data, or nil for an empty folder.
	data *fixture

	// run performs one trial.
	run func(ctx context.Context, tr *trial) (outcome, error)
}

func scenarios(cfg config) []scenario {
	history := historyFixture(cfg)
	return slices.Concat(
		appendScenarios(),
		[]scenario{netHTTPScenario()},
		catchUpScenarios(cfg, history),
		wakeScenarios(),
		[]scenario{idleScenario(cfg)},
		[]scenario{startScenario(cfg, history)},
		eventScenarios(),
		ruleScenarios(),
		[]scenario{tlsIdleScenario(cfg)},
	)
}

// filterScenarios returns the scenarios whose names match.
func filterScenarios(all []scenario, names *regexp.Regexp) []scenario {
	return slices.DeleteFunc(all, func(s scenario) bool { return !names.MatchString(s.name) })
}
