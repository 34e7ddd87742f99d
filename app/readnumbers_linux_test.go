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

// localHour gives a row its local time with the offset, by the C library's rules.
const localHour = `strftime('%Y-%m-%dT%H', at, 'unixepoch', 'localtime') AS hour,
	unixepoch(at, 'unixepoch', 'localtime') - CAST(at AS INTEGER) AS east`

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
			events.WriteString("BEGIN; CREATE TABLE events(at, event);")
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

			// A value lasts until the next value. Half an hour lies within one local hour of both zones.
			const lasting = `
				WITH RECURSIVE spans AS (SELECT event->>'type' AS type, event->>'$.data.temperature' AS v, at,
						lead(at, 1, %[2]d) OVER (PARTITION BY event->>'type' ORDER BY rowid) AS stop FROM events WHERE v IS NOT NULL),
					pieces AS (SELECT type, v, max(at, %[3]d) AS at, min(stop, %[2]d) AS stop, at >= %[3]d AS reported FROM spans WHERE stop > %[3]d AND at < %[2]d
						UNION ALL SELECT type, v, (floor(at / 1800) + 1) * 1800, stop, 0 FROM pieces WHERE (floor(at / 1800) + 1) * 1800 < stop),
					timed AS (SELECT *, min(stop, (floor(at / 1800) + 1) * 1800) - at AS seconds, iif(reported, v, NULL) AS report, LOCAL_HOUR FROM pieces)
				SELECT type AS "group", %[1]s, count(report) AS count, min(report) AS min, max(report) AS max, avg(report) AS mean,
					sum(v * seconds) / sum(seconds) AS time_mean, sum(seconds) AS seconds, -1 AS lasted
				FROM timed GROUP BY 1, 2, 3 ORDER BY lower("group"), min(at)`
			since := end.Add(-26 * time.Hour).Unix()
			for unit, period := range map[string]string{
				"hour": "hour AS period, east", "day": "substr(hour, 1, 10) AS period, 0 AS east", "month": "substr(hour, 1, 7) AS period, 0 AS east",
			} {
				flags := fmt.Sprintf("--stats temperature --group-by type --per %s --since @%d --until @%d", unit, since, end.Unix()-1)
				compare(flags, strings.Replace(fmt.Sprintf(lasting, period, end.Unix(), since), "LOCAL_HOUR", localHour, 1))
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
	TimeMean               float64 `json:"time_mean"`
	Seconds                float64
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
	if math.Abs(l.TimeMean-row.TimeMean) < 1e-6 && math.Abs(l.Seconds-row.Seconds) < 1e-3 { // SQLite has the times as floats
		l.TimeMean, l.Seconds = row.TimeMean, row.Seconds
	}
	return l == row
}
