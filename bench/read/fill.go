//go:build linux

package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"hearth/relay/relaytest/housetest"
)

// house supplies the events. Its stream mqtt gets about 17,000 a day. The end is fixed, so that
// every run has the same events.
var house = housetest.House{End: time.Date(2026, time.January, 31, 19, 0, 0, 0, time.UTC), Span: days * housetest.Day}

// writeReports writes the events of the stream mqtt as lines, and returns their number.
func writeReports(path string) (count int, err error) {
	f, err := os.Create(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()

	w := bufio.NewWriter(f)
	for e := range house.Events() {
		if e.Stream == housetest.MQTT {
			fmt.Fprintf(w, "%s\n", e.JSON)
			count++
		}
	}
	return count, w.Flush()
}

// fill copies the events of mqtt into further streams, and publishes a million short events. It copies
// the lines of the large streams into tables of lines.db.
func fill(ctx context.Context, r *relay) (err error) {
	r.events, err = writeReports(filepath.Join(r.dir, "reports"))
	if err != nil {
		return err
	}
	fmt.Printf("%d events of %d days, stored singly in mqtt, and again in batches\n", r.events, days)

	return r.command(ctx, "sh", "-ec", `
		"$0" publish batches - <reports
		tail -n "$1" reports | "$0" publish small -
		echo correct horse battery >passphrase
		tail -n "$2" reports >encrypted
		"$0" append encrypted - --passphrase-file passphrase <encrypted
		awk 'BEGIN { for (i = 0; i < 1e6; i++) printf "{\"type\":\"plug/%d\",\"data\":{\"watts\":%d,\"volts\":%d}}\n", i % 30, i % 1999, 228 + i % 7 }' |
			"$0" publish short -
		for stream in mqtt batches short; do
			"$0" read $stream --json >lines
			sqlite3 lines.db "CREATE TABLE $stream(line TEXT)" '.mode ascii' '.separator \t \n' ".import lines $stream"
		done
		rm lines reports`, r.program, fmt.Sprint(smallEvents), fmt.Sprint(encryptedEntries)).Run()
}
