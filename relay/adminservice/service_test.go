package adminservice_test

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

// The owner signals a write and reports every field of it.
func TestConsoleShowsWrites(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	c := srv.Owner()
	changed, stop := c.Changes()
	defer stop()
	for _, batch := range [][][]byte{{[]byte("one"), {}}, {[]byte("three")}} {
		if status := srv.Append(t, "notes", 7, batch...); status != http.StatusOK {
			t.Fatal(status)
		}
	}
	<-changed
	list := relaytest.ReadNotes(t, srv.Client, srv.URL)
	streams, err := c.Streams(t.Context(), admin.StreamRef{}, 10)
	if err != nil || len(streams) != 1 {
		t.Fatalf("streams %+v, %v", streams, err)
	}
	s := streams[0]
	want := admin.Stream{
		Space: "default", Name: "notes", Kind: admin.KindEntries,
		Identity: s.Identity, Head: 3, Epoch: 7, Link: hex.EncodeToString(list[2].Hash), Bytes: 8,
		CreatedAt: s.CreatedAt, WrittenAt: s.WrittenAt, Hour: s.Hour,
	}
	if diff := cmp.Diff(want, s); diff != "" {
		t.Error(diff)
	}
	if age := time.Since(s.WrittenAt); age < 0 || age > time.Minute {
		t.Errorf("written %v ago", age)
	}
	entries, err := c.Entries(t.Context(), s.StreamRef, 0, 2)
	if err != nil {
		t.Fatal(err)
	}
	wantEntries := []admin.Entry{
		{Position: 3, Epoch: 7, Size: 5, Link: hex.EncodeToString(list[2].Hash), EndsBatch: true, WrittenAt: s.WrittenAt},
		{Position: 2, Epoch: 7, Size: 0, Link: hex.EncodeToString(list[1].Hash), EndsBatch: true, WrittenAt: entries[1].WrittenAt},
	}
	if diff := cmp.Diff(wantEntries, entries); diff != "" {
		t.Error(diff)
	}
	data, err := c.EntryData(t.Context(), s.StreamRef, 1)
	if err != nil || string(data) != "one" {
		t.Errorf("entry 1 = %q, %v; want one", data, err)
	}
	if _, err := c.EntryData(t.Context(), s.StreamRef, 4); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("missing entry: got %v, want ErrNotFound", err)
	}
	if _, err := c.Stream(t.Context(), admin.StreamRef{Space: "default", Name: "nope"}); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("missing stream: got %v, want ErrNotFound", err)
	}
	o, err := c.Overview(t.Context())
	if err != nil || o.Name != "Test" || o.Version != "1.2.3" || o.ID != srv.ID() || o.Streams != 1 || o.Entries != 3 || o.Bytes != 8 || o.DiskUsed == 0 {
		t.Errorf("overview %+v, %v", o, err)
	}
}

// Entries fills the limit even if the entries exceed one page.
func TestConsoleListsLargeEntries(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	large := make([]byte, protocol.MaxPageData/2+1)
	for range 5 {
		srv.Append(t, "notes", 1, large)
	}
	for limit := 1; limit <= 6; limit++ {
		entries, err := srv.Owner().Entries(t.Context(), admin.StreamRef{Space: "default", Name: "notes"}, 0, limit)
		if err != nil || len(entries) != min(limit, 5) {
			t.Fatalf("got %d entries with limit %d, %v", len(entries), limit, err)
		}
		for i, e := range entries {
			if e.Position != uint64(5-i) || e.Size != len(large) {
				t.Errorf("unexpected entry %d: %+v", i, e)
			}
		}
	}
}

// The owner reports devices, per-minute counts and epoch starts.
func TestConsoleShowsActivity(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for _, epoch := range []uint32{1, 1, 4} {
		srv.Append(t, "notes", epoch, []byte("x"), []byte("y"))
	}
	relaytest.ReadNotes(t, srv.Client, srv.URL)
	c := srv.Owner()
	a, err := c.Activity(t.Context())
	if err != nil || len(a.Minutes) != 60 || len(a.Devices) != 1 {
		t.Fatalf("activity %+v, %v", a, err)
	}
	sum := a.Minutes[58] // the test may span two minutes
	sum.Writes += a.Minutes[59].Writes
	sum.Entries += a.Minutes[59].Entries
	sum.Reads += a.Minutes[59].Reads
	if sum.Writes != 3 || sum.Entries != 6 || sum.Reads != 1 {
		t.Errorf("last minutes = %+v, want 3 writes, 6 entries and 1 read", a.Minutes[58:])
	}
	d := a.Devices[0]
	if d.Client != "127.0.0.1" || d.Action != admin.ActionRead || d.Stream != "notes" || d.Writes != 3 || d.Reads != 1 {
		t.Errorf("device = %+v, want 3 writes and 1 read", d)
	}
	ref := admin.StreamRef{Space: "default", Name: "notes"}
	s, err := c.Stream(t.Context(), ref)
	if err != nil || s.Hour[58]+s.Hour[59] != 3 {
		t.Errorf("Hour = %v, %v; want 3 writes", s.Hour, err)
	}
	epochs, err := c.Epochs(t.Context(), ref, 10)
	if diff := cmp.Diff([]admin.EpochStart{{Epoch: 4, Position: 5}, {Epoch: 1, Position: 1}}, epochs); diff != "" || err != nil {
		t.Error(diff, err)
	}
}

// Check predicts the response that a client with the cursor would get.
func TestConsoleChecksCursors(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 1, []byte("x"), []byte("y"))
	list := relaytest.ReadNotes(t, srv.Client, srv.URL)
	ref := admin.StreamRef{Space: "default", Name: "notes"}
	s, err := srv.Owner().Stream(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	first := hex.EncodeToString(list[0].Hash)
	other := strings.Repeat("0", 32)
	for cursor, want := range map[string]admin.Verdict{
		"1." + s.Identity + "." + first:  {Answer: admin.AnswerEntries, Position: 1, Identity: s.Identity, Head: 2, Behind: 1},
		"2." + s.Identity + "." + s.Link: {Answer: admin.AnswerEntries, Position: 2, Identity: s.Identity, Head: 2},
		"3." + s.Identity + "." + s.Link: {Answer: protocol.CursorAhead, Position: 3, Identity: s.Identity, Head: 2},
		"1." + s.Identity + "." + s.Link: {Answer: protocol.CursorDiverged, Position: 1, Identity: s.Identity, Head: 2},
		"1." + other + "." + first:       {Answer: protocol.StreamReplaced, Position: 1, Identity: other, Head: 2},
	} {
		got, err := srv.Owner().Check(t.Context(), ref, cursor)
		if err != nil {
			t.Errorf("%s: %v", cursor, err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: %s", cursor, diff)
		}
	}
	if _, err := srv.Owner().Check(t.Context(), ref, "no cursor"); err == nil {
		t.Error("Check accepted an invalid cursor")
	}
	ref.Name = "none"
	if _, err := srv.Owner().Check(t.Context(), ref, "2."+s.Identity+"."+s.Link); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("missing stream: got %v, want ErrNotFound", err)
	}
}

// Refusals are listed newest first, with repeats counted in one item.
func TestConsoleShowsRefusals(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 5, []byte{})
	for range 3 {
		if status := srv.Append(t, "notes", 4, []byte{}); status != http.StatusConflict {
			t.Fatalf("status %d", status)
		}
	}
	if status, err := relaytest.Request(srv.Client, http.MethodGet, srv.URL+"/v1/streams/tasks/entries", nil, nil); err != nil || status != http.StatusNotFound {
		t.Fatalf("status %d, %v", status, err)
	}
	got, err := srv.Owner().Refusals(t.Context())
	if err != nil || len(got) != 2 {
		t.Fatalf("refusals %+v, %v", got, err)
	}
	for i, want := range []admin.Refusal{
		{
			Code: "stream_not_found", Status: 404, Action: admin.ActionRead, Space: "default", Stream: "tasks", Client: "127.0.0.1", Times: 1,
			Method: "GET", Path: "/v1/streams/tasks/entries",
		},
		{
			Code: "epoch_behind", Status: 409, Action: admin.ActionWrite, Space: "default", Stream: "notes", Client: "127.0.0.1", Epoch: 5, Times: 3,
			Method: "POST", Path: "/v1/streams/notes/entries", BatchEpoch: 4,
		},
	} {
		want.Message, want.First, want.Last = got[i].Message, got[i].First, got[i].Last
		if diff := cmp.Diff(want, got[i]); diff != "" {
			t.Error(diff)
		}
	}
}

// Repeated refusals share an item, and the list has a fixed limit.
func TestRefusalsAreBounded(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for i := range 300 {
		if status, err := relaytest.Request(srv.Client, http.MethodGet, fmt.Sprintf("%s/v1/streams/absent-%d/entries", srv.URL, i%2), nil, nil); err != nil || status != http.StatusNotFound {
			t.Fatalf("status %d, %v", status, err)
		}
	}
	got, err := srv.Owner().Refusals(t.Context())
	if err != nil || len(got) != 2 || got[0].Times+got[1].Times != 300 {
		t.Fatalf("got %d items, %v; want 2 with 300 refusals", len(got), err)
	}
	for i := range 300 {
		if status, err := relaytest.Request(srv.Client, http.MethodGet, fmt.Sprintf("%s/v1/streams/other-%d/entries", srv.URL, i), nil, nil); err != nil || status != http.StatusNotFound {
			t.Fatalf("status %d, %v", status, err)
		}
	}
	if got, err = srv.Owner().Refusals(t.Context()); err != nil || len(got) != 48 {
		t.Fatalf("got %d items, %v; want the 48 of one client", len(got), err)
	}
}

// An overlong stream name is truncated to valid UTF-8.
func TestRefusedNameIsTruncated(t *testing.T) {
	srv := relaytest.Start(t, t.TempDir())
	for _, shift := range []string{"", "x"} {
		name := shift + strings.Repeat("ä", 200)
		if status, err := relaytest.Request(srv.Client, http.MethodGet, srv.URL+"/v1/streams/"+url.PathEscape(name)+"/entries", nil, nil); err != nil || status != http.StatusBadRequest {
			t.Fatalf("status %d, %v", status, err)
		}
		got, err := srv.Owner().Refusals(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		out := got[0].Stream
		if cut, ok := strings.CutSuffix(out, "…"); !ok || !utf8.ValidString(out) || len(cut) > protocol.MaxName || !strings.HasPrefix(name, cut) {
			t.Errorf("%q is shown as %q", name, out)
		}
	}
}
