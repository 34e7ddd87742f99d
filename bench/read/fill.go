//go:build linux

package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"sync"
)

// sensors is the number of devices that publish at the same time. They share commits, but each
// has its own key, so each event still takes its own database row.
const sensors = 32

// devices is the number of values of the field sensor.id.
const devices = 50

// reading returns an event. A few are from the hot garage.
func reading(i int) string {
	rooms := []string{"attic", "Kitchen", "living room", "Büro", "guest room"}
	room := rooms[i%len(rooms)]
	celsius := 17 + 4*math.Sin(float64(i)/3000)
	if i%rareEvery == 0 {
		room = "Garage"
		celsius = 60
	}
	return fmt.Sprintf(`{"type":"temperature","room":%q,"celsius":%.1f,"sensor":{"id":"th-%d","battery":%d}}`, room, celsius, i%devices, i%100)
}

func writeReadings(path string, count int) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	defer f.Close()

	w := bufio.NewWriter(f)
	for i := range count {
		fmt.Fprintln(w, reading(i))
	}
	return w.Flush()
}

// fill creates the streams, and copies the lines of the large streams into tables of lines.db.
func fill(ctx context.Context, r *relay) error {
	for name, count := range map[string]int{"batches": largeEvents, "small": smallEvents, "notes": notes} {
		if err := writeReadings(filepath.Join(r.dir, name), count); err != nil {
			return err
		}
	}

	var wg sync.WaitGroup
	errs := make([]error, sensors)
	for sensor := range sensors {
		wg.Go(func() { errs[sensor] = publishSingly(ctx, r, sensor) })
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}

	return r.command(ctx, "sh", "-ec", `
		"$0" publish batches - <batches
		"$0" publish small - <small
		echo correct horse battery >passphrase
		"$0" append notes - --passphrase-file passphrase <notes
		for stream in singles batches; do
			"$0" read $stream --json >lines
			sqlite3 lines.db "CREATE TABLE $stream(line TEXT)" '.mode ascii' '.separator \t \n' ".import lines $stream"
		done
		rm lines batches`, r.program).Run()
}

// publishSingly publishes a sensor's share of the events, with one request for each.
func publishSingly(ctx context.Context, r *relay, sensor int) error {
	var added struct{ Key string }
	name := fmt.Sprintf(`{"name":"sensor %d"}`, sensor)
	err := r.request(ctx, r.run.Token, http.MethodPost, "/admin/keys", name, &added)

	for i := sensor; i < largeEvents && err == nil; i += sensors {
		err = r.request(ctx, added.Key, http.MethodPost, "/reflex/v1/streams/singles/events", reading(i), new(json.RawMessage))
	}
	return err
}
