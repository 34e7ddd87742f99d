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

// csvColumns selects the columns of "hearth read --csv". It leaves the time and the writer unconverted.
const csvColumns = `json_extract(line, '$.seq'), json_extract(line, '$.ts'), json_extract(line, '$.event.type'),
	json_extract(line, '$.actor.name'), json_extract(line, '$.event.room'), json_extract(line, '$.event.celsius'),
	json_extract(line, '$.event.sensor.id'), json_extract(line, '$.event.sensor.battery')`

// latestQuery sorts only row IDs, which is faster than a GROUP BY that carries the lines.
const latestQuery = `SELECT line FROM %[1]s WHERE rowid IN (SELECT max(rowid) FROM %[1]s GROUP BY json_extract(line, '$.event.sensor.id'))`

func search(ctx context.Context, r *relay) error {
	// A relay verifies all streams from ten seconds after its start, which would slow the later rounds.
	restart := func() error {
		r.stop()
		return r.start(ctx)
	}

	const matches = largeEvents / rareEvery
	for _, stream := range []string{"singles", "batches"} {
		for _, work := range []struct {
			flag   string
			lines  int
			rounds int
			sqlite []string
		}{
			{"--search=garage", matches, rounds, []string{"SELECT line FROM " + stream + " WHERE line LIKE '%garage%'"}},
			{"--search=celsius>59.9", matches, rounds, []string{"SELECT line FROM " + stream + " WHERE json_extract(line, '$.event.celsius') > 59.9"}},
			{"--csv", largeEvents + 1, 3, []string{"-csv", "SELECT 'header'", "SELECT " + csvColumns + " FROM " + stream}},
			{"--latest-by=sensor.id", devices, rounds, []string{fmt.Sprintf(latestQuery, stream)}},
		} {
			s, err := medians(work.rounds,
				printing(ctx, r, work.lines, r.program, "read", stream, work.flag),
				printing(ctx, r, work.lines, "sqlite3", append([]string{"lines.db"}, work.sqlite...)...),
				restart,
			)
			if err != nil {
				return err
			}
			fmt.Printf("%s, %s: hearth read %.3f s, sqlite3 %.3f s: %.2f × its speed (goal: 1.0)\n", stream, work.flag, s[0], s[1], s[1]/s[0])
		}
	}
	return nil
}

// searchBound times the work that no search of single events can avoid: starting the command, and
// stepping through the relay's rows with its SQLite library. A save also checks every link.
func searchBound(ctx context.Context, r *relay) error {
	const half = largeEvents / 2
	step := func() error {
		other := make(chan error)
		go func() { other <- stepRows(r, half, half) }()
		err := stepRows(r, 0, half)
		return errors.Join(err, <-other)
	}

	s, err := medians(rounds, printing(ctx, r, 0, r.program, "read", "singles", "--last", "0"), step, hashEvents)
	if err != nil {
		return err
	}
	fmt.Printf("singles, bound: starting the command %.3f s; on two cores, stepping through the rows %.3f s and hashing all events %.3f s\n", s[0], s[1], s[2])
	return nil
}

// hashEvents hashes as many bytes as the links of all events cover, on two cores.
func hashEvents() error {
	const linkedBytes = 350 // an envelope and the prefix of its link

	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			event := make([]byte, linkedBytes)
			for range largeEvents / 2 {
				link := sha256.Sum256(event)
				copy(event, link[:])
			}
		})
	}
	wg.Wait()
	return nil
}

// stepRows visits the rows of count single events after a position, and does not look at them.
func stepRows(r *relay, after, count int) error {
	conn, err := sqlite.OpenConn(filepath.Join(r.dir, "data", "hearth.db"), sqlite.OpenReadOnly)
	if err != nil {
		return err
	}
	defer conn.Close()

	const start = "(SELECT (key << 38) + ?1 FROM stream WHERE name = 'singles')"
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
