package telemetry

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
)

func openObserver(dir string) *Observer {
	return New(dir, nil, nil, nil, nil, slog.New(slog.DiscardHandler), func() {})
}

func TestRefusalsSurviveCrash(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		before := openObserver(dir)
		refusal := admin.Refusal{Code: "bad_request", First: time.Now(), Last: time.Now(), Times: 1}
		for i := range maxRefusals + 10 {
			refusal.Key = strconv.Itoa(i)
			before.refusals.add(refusal)
		}
		ctx, cancel := context.WithTimeout(t.Context(), refusalSaveInterval+time.Second)
		defer cancel()
		before.Run(ctx)

		after := openObserver(dir)
		if diff := cmp.Diff(before.Refusals(), after.Refusals()); diff != "" {
			t.Fatalf("(-before +after):\n%s", diff)
		}
		after.refusals.add(refusal)
		if list := after.Refusals(); len(list) != maxRefusals || list[0].Times != 2 || after.RefusalCount() != 1 {
			t.Errorf("got %d items, %d repeats and a count of %d", len(list), list[0].Times, after.RefusalCount())
		}
	})
}

func TestCorruptRefusalFileIsReplaced(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(openObserver(dir).refusalFile, []byte(`[{"Code":"a"},{"Code":1}]`), 0o600); err != nil {
		t.Fatal(err)
	}
	o := openObserver(dir)
	o.refusals.add(admin.Refusal{Code: "bad_request", Message: strings.Repeat("x", 4<<20)})
	o.SaveRefusals()
	if list := openObserver(dir).Refusals(); len(list) != 1 || len(list[0].Message) != maxMessage+len("…") {
		t.Errorf("got %d refusals, want one with a shortened message", len(list))
	}
}

func TestRoutineRefusalHidesNoOther(t *testing.T) {
	o := openObserver(t.TempDir())
	for _, message := range []string{"invalid batch", "the request body is incomplete or timed out"} {
		o.refusals.add(admin.Refusal{Code: "bad_request", Stream: "notes", Folder: true, Message: message, Last: time.Now(), Times: 1})
	}
	if list := o.Refusals(); len(list) != 2 {
		t.Errorf("got %+v, want both refusals", list)
	}
}

// Version 0.11 stored no causes.
func TestStoredRefusalsKeepTheirExplanation(t *testing.T) {
	dir := t.TempDir()
	const stored = `[{"Code":"unauthorized","Message":"this key was revoked: pair the device again"},
		{"Code":"unauthorized","Message":"other words","Cause":"revoked"}]`
	if err := os.WriteFile(filepath.Join(dir, refusalFileName), []byte(stored), 0o600); err != nil {
		t.Fatal(err)
	}

	list := SavedRefusals(dir, nil)
	if len(list) != 2 {
		t.Fatalf("got %+v, want two refusals", list)
	}
	for _, r := range list {
		if e := refusal.Explain(r); !strings.Contains(e.Title, "revoked") {
			t.Errorf("%q has the title %q", r.Message, e.Title)
		}
	}
}

// Version 0.11 wrote the file.
func TestStoredRefusalsKeepTheirKeys(t *testing.T) {
	first := time.Date(2026, time.December, 1, 8, 0, 0, 0, time.UTC)
	want := []admin.Refusal{
		{
			Code: "quota_exceeded", Status: 507, Message: "the space is full", Action: admin.ActionWrite,
			Space: "family", Stream: "photos", Client: "192.168.1.20", Key: "key1", Hook: "bell", Folder: true,
			Method: "POST", Path: "/v1/streams/photos/entries", HasCursor: true,
			Position: 1, Head: 2, Epoch: 3, Limit: 4, Used: 5, First: first, Last: first.Add(time.Hour), Times: 6,
		},
		{Code: "not_found", Status: 404, Action: admin.ActionRead, First: first, Last: first, Times: 1},
	}
	if diff := cmp.Diff(want, SavedRefusals("testdata", nil)); diff != "" {
		t.Errorf("refusals (-want +got):\n%s", diff)
	}

	stored, err := os.ReadFile(filepath.Join("testdata", refusalFileName))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := encodeRefusals(want); err != nil || string(got) != string(stored) {
		t.Errorf("got %s, %v, want %s", got, err, stored)
	}
}
