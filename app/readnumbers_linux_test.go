package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/relay/relaytest/housetest"
)

// reportsView gives each report its local time with the offset, by the C library's rules.
const reportsView = `CREATE VIEW reports AS SELECT *, strftime('%Y-%m-%dT%H', at, 'unixepoch', 'localtime') AS hour,
	unixepoch(at, 'unixepoch', 'localtime') - CAST(at AS INTEGER) AS east FROM events;`

// The clocks of both zones go back in the house's last night, while the relay has the zone of the test.
func TestNumbersEqualSQLite(t *testing.T) {
	sqlite := needtest.Program(t, "sqlite3")
	for zone, end := range map[string]time.Time{
		"Europe/Berlin":    time.Date(2026, 10, 25, 23, 30, 0, 0, time.UTC),
		"America/St_Johns": time.Date(2026, 11, 1, 12, 0, 0, 0, time.UTC),
	} {
		t.Run(zone, func(t *testing.T) {
			folder := t.TempDir()
			house := housetest.House{Seed: 1, End: end, Span: 27 * time.Hour, Quirks: true}
			check(t, house.Store(t.Context(), folder))
			srv, err := server.Start(context.WithoutCancel(t.Context()), apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))}), server.Options{Logger: apptest.DiscardLogger()})
			check(t, err)
			defer srv.Close()

			var events strings.Builder
			events.WriteString("BEGIN; CREATE TABLE events(at, event);" + reportsView)
			for e := range house.Events() {
				if e.Stream == housetest.MQTT {
					fmt.Fprintf(&events, "INSERT INTO events VALUES(%.3f, '%s');\n", float64(e.Time.UnixMilli())/1000, e.JSON)
				}
			}

			output := func(input, program string, args ...string) []byte {
				cmd := exec.Command(program, args...)
				cmd.Env = append(os.Environ(), "TZ="+zone)
				cmd.Stdin = strings.NewReader(input)
				out, err := cmd.Output()
				check(t, err)
				return out
			}
			compare := func(flags, query string) {
				var got, want []numbersLine
				check(t, json.Unmarshal(output(events.String()+query+";", sqlite, "-json"), &want))
				args := append(strings.Fields("read mqtt --json "+flags), "--data", folder)
				for line := range strings.Lines(string(output("", headlessBinary(t), args...))) {
					got = append(got, numbersLine{Lasted: -1})
					check(t, json.Unmarshal([]byte(line), &got[len(got)-1]))
				}

				if len(got) != len(want) {
					t.Fatalf("%s: got %d rows, want %d", flags, len(got), len(want))
				}
				for i := range got {
					if !got[i].agrees(t, want[i]) {
						t.Fatalf("%s: row %d is %+v, want %+v", flags, i, got[i], want[i])
					}
				}
			}

			for unit, period := range map[string]string{
				"hour": "hour AS period, east", "day": "substr(hour, 1, 10) AS period, 0 AS east", "month": "substr(hour, 1, 7) AS period, 0 AS east",
			} {
				compare("--stats temperature --group-by type --per "+unit, fmt.Sprintf(`
					SELECT event->>'type' AS "group", %s, count(*) AS count, min(v) AS min, max(v) AS max, avg(v) AS mean, -1 AS lasted
					FROM (SELECT *, event->>'$.data.temperature' AS v FROM reports) WHERE v IS NOT NULL
					GROUP BY 1, 2, 3 ORDER BY lower("group"), min(at)`, period))
			}
			compare("--changes data.state --search lamp", `
				SELECT seq, coalesce(round(lead(at) OVER (PARTITION BY type ORDER BY seq) - at, 3), -1) AS lasted
				FROM (SELECT *, lag(v) OVER (PARTITION BY type ORDER BY seq) AS previous
					FROM (SELECT rowid AS seq, at, event->>'type' AS type, event->>'$.data.state' AS v FROM events WHERE event LIKE '%lamp%'))
				WHERE v IS NOT previous ORDER BY seq`)
		})
	}
}

// numbersLine is a line of --stats or --changes, or the row of SQLite for it.
type numbersLine struct {
	Group, Period          string
	East                   int // the offset of an hour; only SQLite has it
	Seq, Count             int
	Min, Max, Mean, Lasted float64
}

// agrees compares l with a row of SQLite, whose period ends after the hour, the day or the month.
func (l numbersLine) agrees(t *testing.T, row numbersLine) bool {
	if row.Period != "" {
		start, err := time.Parse(time.RFC3339, l.Period)
		check(t, err)
		if _, east := start.Zone(); row.East != 0 {
			l.East = east
		}
		row.Period += "0000-01-01T00:00:00"[len(row.Period):]
		l.Period = start.Format("2006-01-02T15:04:05")
	}

	if math.Abs(l.Mean-row.Mean) < 1e-9 {
		l.Mean = row.Mean
	}
	return l == row
}
