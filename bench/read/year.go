//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"hearth/bench/internal/measure"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/browse"
	"hearth/relay/relaytest/housetest"
)

const yearRounds = 3

// year times the searches and numbers of a long history in a relay that has built its digests.
func year(ctx context.Context, r *relay) error {
	client := adminhttp.NewClient(adminhttp.At(r.run.URL, r.run.Token))
	defer client.Close()
	stream, err := client.Stream(ctx, admin.StreamRef{Space: "default", Name: housetest.MQTT})
	if err != nil {
		return err
	}
	if err := waitUntilQuiet(ctx, r, client, stream); err != nil {
		return err
	}

	const importLines = `"$0" read mqtt --json >lines.json
		sqlite3 lines.db 'CREATE TABLE mqtt(line TEXT)' '.mode ascii' '.separator \t \n' '.import lines.json mqtt'`
	if err := r.command(ctx, "sh", "-ec", importLines, r.program).Run(); err != nil {
		return err
	}

	list := browse.Round{List: true, Rows: 100}
	for _, work := range []struct {
		flags  []string
		query  browse.Query
		round  browse.Round
		sqlite string
	}{
		{[]string{"--search", rareWord}, browse.Query{Search: rareWord}, list, fmt.Sprintf(wordQuery, "mqtt")},
		{[]string{"--search", rareComparison}, browse.Query{Search: rareComparison}, list, fmt.Sprintf(comparisonQuery, "mqtt")},
		{[]string{"--latest-by", "type"}, browse.Query{LatestBy: "type"}, browse.Round{}, fmt.Sprintf(latestQuery, "mqtt")},
	} {
		lines, err := countLines(ctx, r, "sqlite3", "lines.db", work.sqlite)
		if err != nil {
			return err
		}

		s, err := medians(yearRounds,
			printing(ctx, r, lines, r.program, append([]string{"read", "mqtt"}, work.flags...)...),
			func() error {
				return complete(ctx, browse.NewReader(client, stream).Summarize(work.query, stream.Head), work.round)
			},
			printing(ctx, r, lines, "sqlite3", "lines.db", work.sqlite),
		)
		if err != nil {
			return err
		}
		fmt.Printf("%s, %d lines: hearth read %.3f s, the window's scans %.3f s, sqlite3 %.3f s: %.1f × its speed\n", work.flags, lines, s[0], s[1], s[2], s[2]/s[0])
	}

	if err := numbers(ctx, r, browse.NewReader(client, stream), stream); err != nil {
		return err
	}
	return restart(ctx, r)
}

// waitUntilQuiet waits until the relay has verified its streams. It builds the digests meanwhile, and sooner.
func waitUntilQuiet(ctx context.Context, r *relay, client admin.Owner, stream admin.Stream) error {
	lastBlock := admin.ScanQuery{Stream: stream.StreamRef, After: stream.Head - 2*browse.BlockSize, Search: "no-such-word"}
	var built time.Duration
	for start := time.Now(); ; time.Sleep(time.Second) {
		result, scanErr := client.Scan(ctx, lastBlock)
		overview, overviewErr := client.Overview(ctx)
		memory, memoryErr := measure.Memory(r.process.PID(), "VmRSS")
		if err := errors.Join(scanErr, overviewErr, memoryErr); err != nil {
			return err
		}

		if built == 0 && result.Skipped > 0 {
			built = time.Since(start)
		}
		if built > 0 && !overview.Checked.IsZero() {
			fmt.Printf("%d events: the digests are ready %.0f s after the start, and the relay then takes %.0f MiB\n", stream.Head, built.Seconds(), memory)
			return nil
		}
	}
}
