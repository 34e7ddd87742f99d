package main

import (
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"hearth/bench/internal/measure"
)

// report holds the results of a benchmark run.
type report struct {
	machine machine
	targets []*target
	cfg     config
	results []*result
}

// print writes the report as Markdown.
func (r report) print(out io.Writer) error {
	var text strings.Builder
	names := make([]string, len(r.targets))
	for i, t := range r.targets {
		names[i] = t.name
	}
	fmt.Fprintf(&text, "%s. Medians of %s of %s, alternating between %s.\n\n",
		r.machine, plural(r.cfg.rounds, "round"), r.cfg.duration, strings.Join(names, ", "))
	r.writeResults(&text)
	text.WriteString("\nA ratio divides Hearth's figure by the other server's, or the reverse for times and sizes: above 1, Hearth is ahead.\n")
	text.WriteString("\nLatency and resource usage: p99, final memory, and cores used by the server and the load generator.\n\n")
	r.writeUsage(&text)
	_, err := io.WriteString(out, text.String())
	return err
}

func writeRow(out *strings.Builder, cells ...string) {
	out.WriteString("| " + strings.Join(cells, " | ") + " |\n")
}

// writeSeparator ends a table header. All columns but the first are right-aligned.
func writeSeparator(out *strings.Builder, columns int) {
	out.WriteString("|---|" + strings.Repeat("---:|", columns-1) + "\n")
}

// none is the placeholder for a missing value.
const none = "–"

// writeResults writes the table of measurements.
func (r report) writeResults(out *strings.Builder) {
	cells := []string{"work", "unit"}
	for _, t := range r.targets {
		cells = append(cells, t.kind.String())
	}
	cells = append(cells, "vs. "+reference.String(), "vs. "+ceiling.String())
	writeRow(out, cells...)
	writeSeparator(out, len(cells))

	for _, s := range r.scenarios() {
		cells := []string{s.title, s.unit.name}
		for _, t := range r.targets {
			value := none
			if res := r.find(s.name, t.kind); res.measured() {
				value = formatFloat(res.value(), s.unit.decimals)
			}
			cells = append(cells, value)
		}

		for _, other := range []kind{reference, ceiling} {
			versus := none
			if times := r.ratio(s.name, other); times > 0 {
				versus = formatFloat(times, 2) + " ×"
			}
			cells = append(cells, versus)
		}
		writeRow(out, cells...)
	}
}

// writeUsage writes the table of latency, memory and CPU usage.
func (r report) writeUsage(out *strings.Builder) {
	cells := []string{"work"}
	for _, t := range r.targets {
		cells = append(cells, t.kind.String()+" p99 ms", "MiB", "cores", "generator")
	}
	writeRow(out, cells...)
	writeSeparator(out, len(cells))

	for _, s := range r.scenarios() {
		cells := []string{s.title}
		for _, t := range r.targets {
			res := r.find(s.name, t.kind)
			if res == nil {
				cells = append(cells, none, none, none, none)
				continue
			}

			p99 := none
			if d := res.p99(); d > 0 {
				p99 = formatMillis(d)
			}
			cells = append(cells, p99,
				formatFloat(res.medianOf(func(s sample) float64 { return float64(s.memory) / (1 << 20) }), 0),
				formatFloat(res.medianOf(func(s sample) float64 { return s.server.Seconds() / s.elapsed.Seconds() }), 2),
				formatFloat(res.medianOf(func(s sample) float64 { return s.generator.Seconds() / s.elapsed.Seconds() }), 2))
		}
		writeRow(out, cells...)
	}
}

// scenarios returns the scenarios that ran.
func (r report) scenarios() []scenario {
	var all []scenario
	for _, res := range r.results {
		if res.target.kind == hearth {
			all = append(all, res.scenario)
		}
	}
	return all
}

// find returns the result for a scenario and target, or nil.
func (r report) find(scenario string, k kind) *result {
	for _, res := range r.results {
		if res.scenario.name == scenario && res.target.kind == k {
			return res
		}
	}
	return nil
}

// ratio returns Hearth's advantage over another target, or 0 if not measured. It divides
// the printed values, so that a reader can check it.
func (r report) ratio(scenario string, other kind) float64 {
	ours, theirs := r.find(scenario, hearth), r.find(scenario, other)
	if !ours.measured() || !theirs.measured() || theirs.value() == 0 {
		return 0
	}

	if ours.scenario.unit.lowerIsBetter {
		return theirs.value() / ours.value()
	}
	return ours.value() / theirs.value()
}

// measured reports whether res, which may be nil, has a meaningful value. A time or size must be
// positive: memory per long poll is a difference of two RSS readings, which is negative if the
// server frees more than the long polls take, and zero without /proc.
func (res *result) measured() bool {
	if res == nil {
		return false
	}
	return res.value() > 0 || !res.scenario.unit.lowerIsBetter
}

// value is the median of the rounds, rounded to the decimals of its unit.
func (res *result) value() float64 {
	exact := res.medianOf(func(s sample) float64 { return s.value })
	scale := math.Pow10(res.scenario.unit.decimals)
	return math.Round(exact*scale) / scale
}

func (res *result) p99() time.Duration {
	return time.Duration(res.medianOf(func(s sample) float64 { return float64(s.p99) }))
}

// medianOf returns the median of a metric over all rounds.
func (res *result) medianOf(metric func(sample) float64) float64 {
	values := make([]float64, len(res.samples))
	for i, s := range res.samples {
		values[i] = metric(s)
	}
	return measure.Median(values)
}
