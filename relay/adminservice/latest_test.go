package adminservice_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
)

func TestLatestBy(t *testing.T) {
	dir := t.TempDir()
	relaytest.Start(t, dir).Stop(t)
	var events []rawEvent
	for i, event := range []string{
		`{"type":"t","room":"attic","battery":5}`, `{"type":"t","room":"hall","battery":7}`, `{"type":"t","room":"Attic","battery":90}`,
		`{"type":"t","battery":1}`, `{"type":"t","room":"den","battery":50}`, `{"type":"rule_fired","scope":{"room":"hall"}}`,
	} {
		events = append(events, rawEvent{id: fmt.Sprint("e", i), event: event})
	}
	storeEvents(t, dir, events...)

	eachReader(t, openReadOnly(t, dir), "house", func(t *testing.T, r *browse.Reader) {
		wantRecords(t, r, browse.Query{LatestBy: "room", Parallel: true}, 2, 3, 5)
		wantRecords(t, r, browse.Query{LatestBy: "room", Search: "battery<10"}, 1, 2)
		wantRecords(t, r, browse.Query{LatestBy: "room", Before: 3}, 1, 2)
		wantRecords(t, r, browse.Query{LatestBy: "room", Backward: true, Limit: 2}, 5, 3)
		wantRecords(t, r, browse.Query{LatestBy: "missing"})

		wantRecords(t, r, browse.Query{Search: "room=hall"}, 2, 6)
		wantRecords(t, r, browse.Query{Search: "room=hall", UserData: true}, 2)
		wantRecords(t, r, browse.Query{LatestBy: "room", Types: []string{"rule_fired"}}, 6)
		wantRecords(t, r, browse.Query{LatestBy: "room", Search: "type=RULE_fired"}, 6)
	})
}

// The records neither fit the memory of the scan, nor that of the rows before the header.
func TestLatestByOfLargeEntries(t *testing.T) {
	needtest.Long(t, "scans 16 MiB")
	srv := relaytest.Start(t, t.TempDir())
	for i := range 16 {
		srv.Append(t, "notes", 1, fmt.Appendf(nil, `{"id":%d,"text":"%s","n":%d}`, i%6, strings.Repeat("x", 1<<20), i))
	}

	var out bytes.Buffer
	r := browse.NewReader(srv.Owner().(browse.Source), srv.Stream(t, "notes"))
	count, err := r.Save(t.Context(), &out, browse.CSV, browse.Query{LatestBy: "id"}, nil)
	rows := strings.Split(out.String(), "\r\n")
	if err != nil || count != 6 || len(rows) != 8 {
		t.Fatalf("saved %d records in %d lines: %v", count, len(rows), err)
	}
	for i, row := range rows[1:7] {
		if !strings.HasSuffix(row, fmt.Sprintf(`x",%d`, 10+i)) {
			t.Errorf("row %d ends with %s", i, row[len(row)-10:])
		}
	}
}
