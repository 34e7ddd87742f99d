//go:build linux

package main

import (
	"context"
	_ "embed"
	"encoding/json"

	"hearth/bench/internal/measure"
)

//go:embed duckdb_query.py
var duckDBScript string

// DuckDB has two sources with the same columns. The view "lines" parses three members of the JSON lines
// for each query. The table "columns" holds the parsed values.
const (
	duckDBLines   = "lines"
	duckDBColumns = "columns"

	duckDBSetup = `CREATE VIEW lines AS SELECT ts, event.type AS type, event.data.temperature AS value
		FROM read_ndjson('lines.json', columns = {ts: 'TIMESTAMP', event: 'STRUCT(type VARCHAR, data STRUCT(temperature DOUBLE))'});
		CREATE TABLE columns AS FROM lines`
)

// duckDBResult is the output of duckDBScript.
type duckDBResult struct {
	Seconds float64
	Rows    []statsRow
}

func runDuckDB(ctx context.Context, r *relay, sql string) (result duckDBResult, err error) {
	out, err := r.command(ctx, r.python, "-c", duckDBScript, "lines.duckdb", sql).Output()
	if err != nil {
		return result, err
	}
	err = json.Unmarshal(out, &result)
	return result, err
}

// timeDuckDB returns the rows of a query, with the median of its times.
func timeDuckDB(ctx context.Context, r *relay, sql string) (result duckDBResult, err error) {
	var samples []float64
	for range yearRounds {
		result, err = runDuckDB(ctx, r, sql)
		if err != nil {
			return result, err
		}
		samples = append(samples, result.Seconds)
	}

	result.Seconds = measure.Median(samples)
	return result, nil
}
