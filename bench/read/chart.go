//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"hearth/bench/internal/measure"
	"hearth/internal/series"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/browse"
	"hearth/relay/relaytest/housetest"
)

// hourlyQuery selects the hourly extremes of a field for each device.
const hourlyQuery = `SELECT json_extract(line, '$.event.type') AS type, substr(json_extract(line, '$.ts'), 1, 13) AS hour,
	min(value) AS low, max(value) AS high, count(*) AS n
	FROM (SELECT line, json_extract(line, '$.event.%s') AS value FROM mqtt) WHERE value IS NOT NULL GROUP BY type, hour`

// chart times the scans of a grouped chart as a window on another computer makes them, without drawing.
func chart(ctx context.Context, r *relay) error {
	for _, field := range []string{"data.ENERGY.Power", "data.temperature"} {
		hourly := fmt.Sprintf(hourlyQuery, field)
		totals := "SELECT printf('%s %d %g %g', type, sum(n), min(low), max(high)) AS total FROM (" + hourly + ") GROUP BY type ORDER BY total"
		want, err := r.command(ctx, "sqlite3", "lines.db", totals).Output()
		if err != nil {
			return err
		}

		var share float64
		draw := func() (err error) {
			share, err = drawChart(ctx, r, field, string(want))
			return err
		}
		query := func() error { return r.command(ctx, "sqlite3", "lines.db", hourly).Run() }

		count := func() error {
			return r.command(ctx, r.program, "read", housetest.MQTT, "--stats", field, "--group-by", "type", "--per", "hour", "--json").Run()
		}

		s, err := medians(rounds, r.restarter(ctx), draw, query, count)
		if err != nil {
			return err
		}
		fmt.Printf("chart of %s by type: %.3f s, sqlite3 %.3f s: %.2f × its speed; receives %.2f %% of the stream\n",
			field, s[1], s[2], s[2]/s[1], 100*share)
		fmt.Printf("  its numbers per hour: %.3f s: %.2f × the chart's time, %.2f × the speed of sqlite3\n", s[3], s[3]/s[1], s[2]/s[3])

		if err := chartMemory(ctx, r, draw); err != nil {
			return err
		}
	}
	return nil
}

// chartMemory reports how much draw adds to the peaks of this process and of the relay. As in
// memory, the relay has served one event before.
func chartMemory(ctx context.Context, r *relay, draw func() error) error {
	if err := r.restarter(ctx)(); err != nil {
		return err
	}

	if _, _, err := r.peaks(ctx, "read", "small", "--last", "1"); err != nil {
		return err
	}

	var readerPeaks, relayPeaks []float64
	for _, task := range []func() error{resetPeak, draw} {
		err := task()
		readerPeak, readerErr := measure.Memory(os.Getpid(), "VmHWM")
		relayPeak, relayErr := measure.Memory(r.process.PID(), "VmHWM")
		if err := errors.Join(err, readerErr, relayErr); err != nil {
			return err
		}
		readerPeaks = append(readerPeaks, readerPeak)
		relayPeaks = append(relayPeaks, relayPeak)
	}

	fmt.Printf("  adds %.0f MiB to the reader and %.0f MiB to the relay\n", readerPeaks[1]-readerPeaks[0], relayPeaks[1]-relayPeaks[0])
	return nil
}

// drawChart summarizes mqtt, and fails unless its lines are those in want. It returns the received
// bytes as a share of the stream.
func drawChart(ctx context.Context, r *relay, field, want string) (share float64, err error) {
	client := adminhttp.NewClient(adminhttp.At(r.run.URL, r.run.Token))
	defer client.Close()
	stream, err := client.Stream(ctx, admin.StreamRef{Space: "default", Name: housetest.MQTT})
	if err != nil {
		return 0, err
	}
	before, err := bytesRead()
	if err != nil {
		return 0, err
	}

	summary := browse.NewReader(client, stream).Summarize(browse.Query{LatestBy: "type"}, stream.Head)
	if err := complete(ctx, summary, browse.Round{Chart: field}); err != nil {
		return 0, err
	}

	got, err := describeLines(ctx, summary)
	if err != nil {
		return 0, err
	}
	if got != want {
		return 0, fmt.Errorf("the lines are\n%sbut sqlite3 has\n%s", got, want)
	}

	after, err := bytesRead()
	return (after - before) / float64(stream.Bytes), err
}

// complete extends a summary to the start of its stream, as the window does.
func complete(ctx context.Context, summary *browse.Summary, round browse.Round) error {
	for oldest, _ := summary.Covered(); oldest > 1; oldest, _ = summary.Covered() {
		if _, err := summary.Older(ctx, round); err != nil {
			return err
		}
	}
	return nil
}

// describeLines lists the type, the count and the extremes of each line.
func describeLines(ctx context.Context, summary *browse.Summary) (string, error) {
	rows, err := lineRows(ctx, summary)
	var lines []string
	for _, row := range rows {
		lines = append(lines, fmt.Sprintf("%s %d %g %g\n", row.Group, row.Count, row.Min, row.Max))
	}

	slices.Sort(lines)
	return strings.Join(lines, ""), err
}

// lineRows returns the count and the extremes of each line. The line of a group has its type as the name.
func lineRows(ctx context.Context, summary *browse.Summary) (rows []statsRow, err error) {
	for _, g := range summary.Groups() {
		line, _ := summary.Line(g.Key)
		if line == nil {
			continue
		}

		var values []float64
		for _, p := range slices.Concat(line.Strokes(series.Time)...) {
			values = append(values, p.Value)
		}
		row := statsRow{Count: line.Len(), Min: slices.Min(values), Max: slices.Max(values)}

		if g.Key != browse.NoValue {
			newest, err := summary.Newest(ctx, g.Key)
			if err != nil {
				return nil, err
			}
			row.Group = newest.Type
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// bytesRead returns the bytes that this process has read from files and sockets.
func bytesRead() (n float64, err error) {
	counts, err := os.ReadFile("/proc/self/io")
	if err != nil {
		return 0, err
	}
	_, err = fmt.Sscanf(string(counts), "rchar: %f", &n)
	return n, err
}
