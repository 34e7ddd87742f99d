//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"zombiezen.com/go/sqlite"         //nolint:depguard // the bound measures the library itself
	"zombiezen.com/go/sqlite/sqlitex" //nolint:depguard // the bound measures the library itself
)

// rareWord occurs while the lamps announce an update. The queries for sqlite3 take the table's name.
const (
	rareWord        = "available"
	wordQuery       = "SELECT line FROM %s WHERE line LIKE '%%" + rareWord + "%%'"
	rareComparison  = "data.temperature>24.7"
	comparisonQuery = "SELECT line FROM %s WHERE json_extract(line, '$.event.data.temperature') > 24.7"
)

// csvColumns selects the columns of "hearth read --csv": the fixed columns, and each field that the
// first events have. It leaves the time and the writer unconverted.
func csvColumns(ctx context.Context, r *relay) (string, error) {
	const fixed = `json_extract(line, '$.seq'), json_extract(line, '$.ts'), json_extract(line, '$.actor.id'), `
	const query = `SELECT group_concat(DISTINCT printf('json_extract(line, %Q)', fullkey))
		FROM (SELECT line FROM mqtt LIMIT 5000), json_tree(line) WHERE fullkey LIKE '$.event.%' AND atom IS NOT NULL`

	fields, err := r.command(ctx, "sqlite3", "lines.db", query).Output()
	return fixed + string(fields), err
}

// latestQuery sorts only row IDs, which is faster than a GROUP BY that carries the lines.
const latestQuery = `SELECT line FROM %[1]s WHERE rowid IN (SELECT max(rowid) FROM %[1]s GROUP BY json_extract(line, '$.event.type'))`

func search(ctx context.Context, r *relay) error {
	columns, err := csvColumns(ctx, r)
	if err != nil {
		return err
	}

	for _, stream := range []string{"mqtt", "batches"} {
		for _, work := range []struct {
			flag   string
			rounds int
			sqlite []string
		}{
			{"--search=" + rareWord, rounds, []string{fmt.Sprintf(wordQuery, stream)}},
			{"--search=" + rareComparison, rounds, []string{fmt.Sprintf(comparisonQuery, stream)}},
			{"--csv", 3, []string{"-csv", "SELECT 'header'", "SELECT " + columns + " FROM " + stream}},
			{"--latest-by=type", rounds, []string{fmt.Sprintf(latestQuery, stream)}},
		} {
			query := append([]string{"lines.db"}, work.sqlite...)
			lines, err := countLines(ctx, r, "sqlite3", query...)
			if err != nil {
				return err
			}

			s, err := medians(work.rounds,
				r.restarter(ctx),
				printing(ctx, r, lines, r.program, "read", stream, work.flag),
				printing(ctx, r, lines, "sqlite3", query...),
			)
			if err != nil {
				return err
			}
			fmt.Printf("%s, %s, %d lines: hearth read %.3f s, sqlite3 %.3f s: %.2f × its speed\n", stream, work.flag, lines, s[1], s[2], s[2]/s[1])
		}
	}
	return nil
}

// saveShort times CSV with chosen columns for short events, where the cost of each event counts most.
func saveShort(ctx context.Context, r *relay) error {
	const lines = 1_000_001
	const query = `SELECT json_extract(line, '$.seq'), json_extract(line, '$.ts'), json_extract(line, '$.event.type'),
		json_extract(line, '$.actor.id'), json_extract(line, '$.event.data.watts'), json_extract(line, '$.event.data.volts') FROM short`

	s, err := medians(rounds,
		r.restarter(ctx),
		printing(ctx, r, lines, r.program, "read", "short", "--csv", "--columns=watts,volts"),
		printing(ctx, r, lines, "sqlite3", "-csv", "-header", "lines.db", query),
	)
	if err != nil {
		return err
	}
	fmt.Printf("short, --csv --columns: hearth read %.3f s, sqlite3 %.3f s: %.2f × its speed\n", s[1], s[2], s[2]/s[1])
	return nil
}

// searchBound times the work that no search of single events can avoid: starting the command, and
// stepping through the relay's rows with its SQLite library. A save also checks every link.
func searchBound(ctx context.Context, r *relay) error {
	half := r.events / 2
	step := func() error {
		other := make(chan error)
		go func() { other <- stepRows(r, half, half) }()
		err := stepRows(r, 0, half)
		return errors.Join(err, <-other)
	}

	hash := func() error {
		hashEvents(r.events)
		return nil
	}

	s, err := medians(rounds, printing(ctx, r, 0, r.program, "read", "mqtt", "--last", "0"), step, hash, r.restarter(ctx))
	if err != nil {
		return err
	}
	fmt.Printf("mqtt, bound: starting the command %.3f s; on two cores, stepping through the rows %.3f s and hashing all events %.3f s\n", s[0], s[1], s[2])
	return nil
}

// hashEvents hashes as many bytes as the links of count events cover, on two cores.
func hashEvents(count int) {
	const linkedBytes = 450 // an envelope and the prefix of its link

	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			event := make([]byte, linkedBytes)
			for range count / 2 {
				link := sha256.Sum256(event)
				copy(event, link[:])
			}
		})
	}
	wg.Wait()
}

// stepRows visits the rows of count single events after a position, and does not look at them.
func stepRows(r *relay, after, count int) error {
	conn, err := sqlite.OpenConn(filepath.Join(r.dir, "data", "hearth.db"), sqlite.OpenReadOnly)
	if err != nil {
		return err
	}
	defer conn.Close()

	const start = "(SELECT (key << 38) + ?1 FROM stream WHERE name = 'mqtt')"
	const query = "SELECT body FROM run WHERE id > " + start + " AND id <= " + start + " + ?2"
	rows := 0
	err = sqlitex.ExecuteTransient(conn, query, &sqlitex.ExecOptions{
		Args: []any{after, count},
		ResultFunc: func(*sqlite.Stmt) error {
			rows++
			return nil
		},
	})
	if err == nil && rows != count {
		return fmt.Errorf("%d single events take %d rows", count, rows)
	}
	return err
}
