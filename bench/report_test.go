package main

import (
	"strings"
	"testing"
	"time"
)

func TestFormatFloat(t *testing.T) {
	for _, test := range []struct {
		value    float64
		decimals int
		want     string
	}{
		{0, 0, "0"},
		{999, 0, "999"},
		{1000, 0, "1,000"},
		{1234567.8, 0, "1,234,568"},
		{-1234, 0, "-1,234"},
		{-123, 0, "-123"},
		{1234.567, 2, "1,234.57"},
		{0.05, 1, "0.1"},
	} {
		if got := formatFloat(test.value, test.decimals); got != test.want {
			t.Errorf("formatFloat(%v, %d) = %q, want %q", test.value, test.decimals, got, test.want)
		}
	}
}

func TestP99(t *testing.T) {
	var elapsed []time.Duration
	for i := range 200 {
		elapsed = append(elapsed, time.Duration(200-i))
	}
	if got := p99(elapsed); got != 198 {
		t.Errorf("p99(1..200) = %d, want 198", got)
	}
	if got := p99(nil); got != 0 {
		t.Errorf("p99(nil) = %d, want 0", got)
	}
}

func samples(values ...float64) []sample {
	var all []sample
	for _, v := range values {
		all = append(all, sample{value: v})
	}
	return all
}

// Ratios divide the medians, and higher always means that Hearth is better.
func TestRatio(t *testing.T) {
	speed, memory := scenario{name: "append-large", unit: requestRate}, scenario{name: "idle", unit: kibibytes}
	r := report{results: []*result{
		{scenario: speed, target: &target{kind: hearth}, samples: samples(300, 30, 3000)},
		{scenario: speed, target: &target{kind: reference}, samples: samples(1000, 100, 10)},
		{scenario: memory, target: &target{kind: hearth}, samples: samples(10, 10, 10)},
		{scenario: memory, target: &target{kind: reference}, samples: samples(40, 40, 40)},
	}}
	for _, test := range []struct {
		scenario string
		other    kind
		want     float64
	}{
		{"append-large", reference, 3}, {"idle", reference, 4}, {"idle", ceiling, 0}, {"unknown", reference, 0},
	} {
		if got := r.ratio(test.scenario, test.other); got != test.want {
			t.Errorf("ratio(%s, %s) = %v, want %v", test.scenario, test.other, got, test.want)
		}
	}
}

// A ratio follows from the figures in its row, after rounding.
func TestResultRow(t *testing.T) {
	s := scenario{name: "large", title: "append", unit: requestRate}
	ours := &target{kind: hearth}
	theirs := &target{kind: reference}
	noOp := &target{kind: ceiling}
	r := report{targets: []*target{ours, theirs, noOp}, results: []*result{
		{scenario: s, target: ours, samples: samples(10.4)},
		{scenario: s, target: theirs, samples: samples(19.6)},
		{scenario: s, target: noOp, samples: samples(40)},
	}}

	var text strings.Builder
	r.writeResults(&text)
	if want := "| append | requests/s | 10 | 20 | 40 | 0.50 × | 0.25 × |\n"; !strings.HasSuffix(text.String(), want) {
		t.Errorf("got\n%swant the row %q", text.String(), want)
	}
}

// If memory did not grow, the report shows no figure or ratio.
func TestReportOfMemoryThatDidNotGrow(t *testing.T) {
	s := scenario{name: "idle", title: "memory", unit: kibibytes}
	ours := &target{kind: hearth}
	theirs := &target{kind: reference}
	for _, value := range []float64{-105.6, 0} {
		r := report{targets: []*target{ours, theirs}, results: []*result{
			{scenario: s, target: ours, samples: samples(value)},
			{scenario: s, target: theirs, samples: samples(-200)},
		}}

		var text strings.Builder
		r.writeResults(&text)
		if want := "| memory | KiB | – | – | – | – |\n"; !strings.HasSuffix(text.String(), want) {
			t.Errorf("%v KiB: got\n%swant the row %q", value, text.String(), want)
		}
	}
}

// Scenario names are unique.
func TestScenarioNames(t *testing.T) {
	names := make(map[string]bool)
	for _, s := range scenarios(short) {
		if names[s.name] {
			t.Errorf("duplicate scenario %s", s.name)
		}
		names[s.name] = true
	}
}
