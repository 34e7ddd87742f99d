package sqlite_test

import (
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

func TestFloor(t *testing.T) {
	t.Parallel()
	var free, total atomic.Uint64 // unknown at first
	disk := func() (uint64, uint64) { return free.Load(), total.Load() }
	s := open(t, filepath.Join(t.TempDir(), "hearth.db"), sqlite.Options{DiskSpace: disk})
	defer closeStore(t, s)

	write(t, s, "notes", "a")
	write(t, s, "photos", "a")
	publish(t, s, publishRequest("house", "first"))
	photos, err := s.Stream(t.Context(), named("photos"))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.RecordBlobs(t.Context(), blobstore.StreamOf(photos)); err != nil {
		t.Fatal(err)
	}

	appendTo := func(name string, owner bool, size int) func() error {
		return func() error {
			batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([]byte, size))}
			_, err := s.Append(t.Context(), store.Append{Ref: named(name), Batch: batch, Owner: owner})
			return err
		}
	}
	publishTo := func(name, id string) func() error {
		return func() error {
			_, err := s.Publish(t.Context(), publishRequest(name, id))
			return err
		}
	}
	fireIn := func(name string) func() error {
		return func() error {
			p := publishRequest(name, "")
			_, err := s.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: p.Ref, Events: []store.ReservedEvent{{JSON: p.Events[0].JSON, Origin: p.Origin}}})
			return err
		}
	}

	for _, c := range []struct {
		name        string
		disk, floor uint64 // in MiB
		write       func() error
	}{
		{"entry", 32_000, 64, appendTo("notes", false, 1)},
		{"new stream", 32_000, 64, appendTo("new", true, 1)},
		{"owner", 32_000, 64, appendTo("notes", true, 1)},
		{"folder", 32_000, 64, appendTo("photos", false, 2)},
		{"clean-up", 32_000, 8, appendTo("photos", true, 3)},
		{"event", 32_000, 64, publishTo("house", "")},
		{"event", 64, 4, publishTo("house", "")},
		{"rule", 32_000, 64, fireIn("house")},
		{"system event", 32_000, 16, publishTo("_relay", "")},
		{"alert of a system event", 32_000, 16, fireIn("_relay")},
		{"large batch", 32_000, 64 + 2*3, appendTo("notes", false, 3<<20)},
	} {
		name := fmt.Sprintf("%s on %d MiB", c.name, c.disk)
		total.Store(c.disk << 20)
		free.Store(c.floor << 20)
		if err := c.write(); !cause.Has[*store.FullError](err) {
			t.Errorf("%s, at the floor: got %v, want a FullError", name, err)
		}
		free.Add(1 << 20)
		if err := c.write(); err != nil {
			t.Errorf("%s, above the floor: %v", name, err)
		}
	}

	free.Store(66 << 20)
	if err := publishTo("house", "")(); !cause.Has[*store.FullError](err) {
		t.Errorf("with the large batch still in the WAL: got %v, want a FullError", err)
	}
	if err := publishTo("house", "first")(); err != nil {
		t.Errorf("a duplicate needs no space: %v", err)
	}
}
