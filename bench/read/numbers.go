//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/bench/internal/measure"
	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/relaytest/housetest"
)

const (
	statsField = "data.temperature"
	statsType  = "zigbee2mqtt/Attic sensor"
)

// statsQuery selects the numbers of a field for each device in sqlite3.
const statsQuery = `SELECT type, count(*), min(value), max(value), avg(value) FROM
	(SELECT json_extract(line, '$.event.type') AS type, json_extract(line, '$.event.` + statsField + `') AS value FROM mqtt)
	WHERE value IS NOT NULL GROUP BY type`

// The queries for DuckDB take the name of a source.
const (
	aggregates = `count(*) AS count, min(value) AS min, max(value) AS max, avg(value) AS mean FROM %s WHERE value IS NOT NULL`

	byTypeQuery  = `SELECT type AS group, ` + aggregates + ` GROUP BY ALL`
	oneTypeQuery = `SELECT ` + aggregates + ` AND type = '` + statsType + `'`
	perDayQuery  = `SELECT type AS group, day.strftime('%%Y-%%m-%%dT00:00:00Z') AS period, * EXCLUDE (type, day)
		FROM (SELECT type, ts::DATE AS day, ` + aggregates + ` GROUP BY ALL)`
)

// statsRow holds the members of a line of --stats that the benchmark compares.
type statsRow struct {
	Group, Period string
	Count         int
	Min, Max      float64
}

// describeRows lists the rows that have reports, in a fixed order.
func describeRows(rows []statsRow) string {
	var lines []string
	for _, row := range rows {
		if row.Count > 0 {
			lines = append(lines, fmt.Sprintln(row))
		}
	}

	slices.Sort(lines)
	return strings.Join(lines, "")
}

// question is a task that Hearth and DuckDB both do.
type question struct {
	name   string
	answer func() ([]statsRow, error)
	sql    string
}

// numbers times --stats and the scans of a chart beside DuckDB, and --stats by type beside sqlite3 too.
func numbers(ctx context.Context, r *relay, reader *browse.Reader, stream admin.Stream) error {
	if _, err := runDuckDB(ctx, r, duckDBSetup); err != nil {
		return err
	}

	stats := func(flags ...string) func() ([]statsRow, error) {
		return func() ([]statsRow, error) { return readStats(ctx, r, flags...) }
	}
	chart := func(q browse.Query) func() ([]statsRow, error) {
		return func() ([]statsRow, error) { return chartRows(ctx, reader.Summarize(q, stream.Head)) }
	}

	for _, q := range []question{
		{"--stats by type", stats("--group-by", "type"), byTypeQuery},
		{"--stats by type per day", stats("--group-by", "type", "--per", "day"), perDayQuery},
		{`--stats with type="…"`, stats("--search", fmt.Sprintf("type=%q", statsType)), oneTypeQuery},
		{"chart by type", chart(browse.Query{LatestBy: "type"}), byTypeQuery},
		{"chart of one type", chart(browse.Query{Types: []string{statsType}}), oneTypeQuery},
	} {
		if err := compare(ctx, r, q); err != nil {
			return fmt.Errorf("%s: %w", q.name, err)
		}
	}

	s, err := medians(yearRounds, func() error { return r.command(ctx, "sqlite3", "lines.db", statsQuery).Run() })
	if err != nil {
		return err
	}
	fmt.Printf("--stats by type: sqlite3 %.3f s\n", s[0])
	return nil
}

// compare times both programs, and fails unless their counts and extremes are equal.
func compare(ctx context.Context, r *relay, q question) error {
	var rows []statsRow
	s, err := medians(yearRounds, func() (err error) {
		rows, err = q.answer()
		return err
	})
	if err != nil {
		return err
	}

	got := describeRows(rows)
	var peer []float64
	for _, source := range []string{duckDBLines, duckDBColumns} {
		result, err := timeDuckDB(ctx, r, fmt.Sprintf(q.sql, source))
		if err != nil {
			return err
		}
		if want := describeRows(result.Rows); got != want || got == "" {
			return fmt.Errorf("the rows are\n%sbut DuckDB has\n%s", got, want)
		}
		peer = append(peer, result.Seconds)
	}

	fmt.Printf("%s, %d rows: %.3f s; DuckDB on the lines %.3f s: %.1f × its speed; on typed columns %.3f s: %.2f × its speed\n",
		q.name, strings.Count(got, "\n"), s[0], peer[0], peer[0]/s[0], peer[1], peer[1]/s[0])
	return nil
}

// readStats runs "hearth read --stats" with further flags.
func readStats(ctx context.Context, r *relay, flags ...string) (rows []statsRow, err error) {
	args := append([]string{"read", housetest.MQTT, "--stats", statsField, "--json"}, flags...)
	out, err := r.command(ctx, r.program, args...).Output()
	if err != nil {
		return nil, err
	}

	for line := range bytes.Lines(out) {
		var row statsRow
		if err := json.Unmarshal(line, &row); err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// chartRows makes the scans of a chart, and returns the count and the extremes of each line.
func chartRows(ctx context.Context, summary *browse.Summary) ([]statsRow, error) {
	if err := complete(ctx, summary, browse.Round{Chart: statsField}); err != nil {
		return nil, err
	}
	return lineRows(ctx, summary)
}

// restart times the way from the start of the relay to the first answer of --stats by type.
func restart(ctx context.Context, r *relay) error {
	want, err := readStats(ctx, r, "--group-by", "type")
	if err != nil {
		return err
	}

	var times, cpuTimes []time.Duration
	for range yearRounds {
		if err := r.process.Stop(); err != nil {
			return err
		}

		start := time.Now()
		if err := r.start(ctx); err != nil {
			return err
		}
		got, err := readStats(ctx, r, "--group-by", "type")
		if err != nil {
			return err
		}
		times = append(times, time.Since(start))

		cpuTime, err := measure.CPUTime(r.process.PID())
		if err != nil {
			return err
		}
		cpuTimes = append(cpuTimes, cpuTime)

		if describeRows(got) != describeRows(want) {
			return fmt.Errorf("a restart has changed the rows from\n%sto\n%s", describeRows(want), describeRows(got))
		}
	}

	fmt.Printf("from a start to the first --stats by type: %.3f s, and %.2f s of the relay's CPU time\n",
		measure.Median(times).Seconds(), measure.Median(cpuTimes).Seconds())
	return nil
}
