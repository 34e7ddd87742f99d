package sqlite_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
)

// baseline is the content of a database before a test corrupts it.
type baseline struct {
	path    string
	streams map[string]baselineStream
}

type baselineStream struct {
	store.Stream
	entries []protocol.Entry
}

// variedDB creates a database with every kind of page: interior, leaf, overflow, free and
// pointer map. Times, identities and commit groups are fixed, so that a seed always selects
// the same corruption.
func variedDB(t *testing.T) baseline {
	t.Helper()
	path := tempPath(t)
	synctest.Test(t, func(t *testing.T) {
		var hold chan struct{} // blocks the writer after a commit
		s := open(t, path, sqlite.Options{Publish: func([]store.Moved) { <-hold }})
		// add commits the first batch alone and the others as one group.
		add := func(name string, batches int, entry func(i int) string) {
			hold = make(chan struct{})
			var id protocol.Identity
			copy(id[:], name)
			var writing sync.WaitGroup
			for i := range batches {
				entries := protocol.NewEntries([]byte(entry(i)), fmt.Append(nil, "S\x01", i))
				b := protocol.Batch{Epoch: 1, Entries: entries, Stream: &id, First: new(uint64(2*i + 1))}
				writing.Go(func() {
					if _, err := s.Append(t.Context(), store.Append{Ref: named(name), Batch: b}); err != nil {
						t.Error(err)
					}
				})
				synctest.Wait()
			}
			close(hold)
			writing.Wait()
		}
		for i := range 20 { // more than Open checks
			add(fmt.Sprint("stream-", i), 1, func(int) string { return strings.Repeat("s", 50*i) })
		}
		for i := range 16 { // group commits use the dedup buffer
			add(fmt.Sprint("sealed-", i), 20, func(i int) string { return fmt.Sprint("S\x01 sealed ", i) })
		}
		add("large", 4, func(i int) string { return strings.Repeat("l", 9_000*i) })
		add("alone", 1, func(int) string { return "" })
		for i := range 400 {
			write(t, s, "alone", fmt.Sprint("S\x01 alone ", i))
		}
		closeStore(t, s)
	})
	execSQL(t, path, "CREATE TABLE gone (x)", "INSERT INTO gone VALUES (zeroblob(100000))", "DROP TABLE gone")
	return readBaseline(t, path)
}

// readBaseline reads all streams of a database.
func readBaseline(t *testing.T, path string) baseline {
	t.Helper()
	s := open(t, snapshot(t, path), sqlite.Options{})
	list, err := s.Streams(t.Context(), store.Ref{}, 1000)
	if err != nil {
		t.Fatal(err)
	}
	o := baseline{path, make(map[string]baselineStream)}
	for _, stream := range list {
		p, err := s.Page(t.Context(), store.Read{Ref: stream.Ref, Entries: 1 << 30, Bytes: 1 << 30})
		if err != nil {
			t.Fatal(err)
		}
		entries, valid := verifyPage(p, protocol.NewChain(0, protocol.Genesis(stream.Identity)))
		if !valid {
			t.Fatalf("%s has an invalid hash chain", stream.Name)
		}
		o.streams[stream.Name] = baselineStream{stream, entries}
	}
	return o
}

// verifyPage checks a page against the chain like a client, and reports whether it is
// valid.
func verifyPage(p store.Page, chain *protocol.Chain) (entries []protocol.Entry, valid bool) {
	for e, err := range p.All() {
		if err != nil || e.Link != chain.Next(e.Epoch, e.Data) || e.Seq != chain.Seq() {
			return entries, false
		}
		entries = append(entries, e)
	}
	return entries, len(entries) == p.Count
}

// outcome describes how the store handled a corrupt database.
type outcome string

const (
	refused       outcome = "refused"         // Open failed and modified nothing
	foundByRead   outcome = "found by a read" // reported by Open or a read
	foundByVerify outcome = "found by Verify" // reported only by Verify
	harmless      outcome = "harmless"        // all data is intact
)

// classify opens a corrupted copy of the baseline and returns the outcome. It fails the
// test if wrong data is served with a valid chain, or if data is lost without Verify
// reporting it. allowRollback accepts an earlier state, which a torn WAL can produce.
func (o baseline) classify(t *testing.T, path string, allowRollback bool) outcome {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	before := fileHashes(t, path)
	s, err := sqlite.Open(ctx, path, sqlite.Options{})
	if err != nil {
		o.checkRefusal(t, path, before, err)
		return refused
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Logf("closing: %v", err)
		}
	}()
	clientDetected := o.checkReads(ctx, t, s)
	storeDetected := len(s.Damaged()) > 0
	v, err := s.Verify(ctx, store.Verify{})
	if err != nil {
		t.Errorf("Verify: %v", err)
	}
	reported := make(map[string]bool)
	for _, d := range v.Damaged {
		reported[d.Name] = true
		if d.Seq == 0 || d.Reason == "" {
			t.Errorf("incomplete error: %+v", d)
		}
	}
	for name, k := range o.streams {
		if reported[name] {
			if _, err := s.Page(ctx, store.Read{Ref: k.Ref, Entries: 1, Bytes: 1}); err == nil {
				t.Errorf("reading the corrupt stream %s succeeded", name)
			}
			continue
		}
		if len(v.Faults) > 0 {
			continue // reported, although not for a specific stream
		}
		if diff := o.compare(ctx, s, k, allowRollback); diff != "" {
			t.Errorf("%s has unreported changes:\n%s", name, diff)
		}
	}
	o.checkWrites(ctx, t, s, len(v.Faults) > 0)
	switch {
	case storeDetected:
		return foundByRead
	case !v.Sound():
		return foundByVerify
	case clientDetected:
		t.Error("Verify missed corruption that a client saw")
	}
	return harmless
}

// checkRefusal checks the type of Open's error and that the files are unchanged.
func (o baseline) checkRefusal(t *testing.T, path string, before map[string]string, err error) {
	t.Helper()
	isForeign := cause.Has[*sqlite.NotOursError](err) || cause.Has[*sqlite.NewerError](err)
	isDamaged := cause.Has[*sqlite.SchemaError](err) || cause.Has[*sqlite.CorruptFileError](err)
	if !isForeign && !isDamaged {
		t.Errorf("unexpected %T: %v", err, err)
	}
	if diff := cmp.Diff(before, fileHashes(t, path)); diff != "" {
		t.Errorf("Open failed (%v) but modified the files:\n%s", err, diff)
	}
}

// checkReads reads every stream like a client and compares valid pages with the baseline.
// It reports whether the client saw corruption.
func (o baseline) checkReads(ctx context.Context, t *testing.T, s *sqlite.Store) (corruption bool) {
	t.Helper()
	for name, k := range o.streams {
		chain := protocol.NewChain(0, protocol.Genesis(k.Identity))
		var after *protocol.Cursor
		for {
			p, err := s.Page(ctx, store.Read{Ref: k.Ref, After: after, Entries: 11, Bytes: protocol.MaxPageData})
			if err != nil {
				corruption = corruption || isCorruptStream(err)
				break
			}
			entries, valid := verifyPage(p, chain)
			if !valid {
				corruption = true
				break
			}
			if len(entries) == 0 {
				break
			}
			at := int(entries[0].Seq) - 1
			if at+len(entries) > len(k.entries) || !slices.EqualFunc(entries, k.entries[at:at+len(entries)], sameEntry) {
				t.Errorf("%s: wrong entries with a valid chain from position %d", name, at+1)
			}
			after = &protocol.Cursor{Stream: k.Identity, Seq: chain.Seq(), Link: chain.Link()}
		}
		if _, err := s.Back(ctx, k.Ref, 0, 5); err != nil {
			corruption = corruption || isCorruptStream(err)
		}
	}
	return corruption
}

// compare returns the differences between a stream and the baseline.
func (o baseline) compare(ctx context.Context, s *sqlite.Store, k baselineStream, allowRollback bool) string {
	got, err := s.Stream(ctx, k.Ref)
	if allowRollback && (err != nil || got.Head < k.Head) {
		if err == nil {
			k.entries = k.entries[:got.Head]
			k.Head, k.Link, k.Bytes = got.Head, k.entries[got.Head-1].Link, got.Bytes
		} else if _, none := errors.AsType[*store.NotFoundError](err); none {
			return ""
		}
	}
	if err != nil {
		return err.Error()
	}
	got.CreatedAt, got.WrittenAt = k.CreatedAt, k.WrittenAt
	if diff := cmp.Diff(k.Stream, got); diff != "" {
		return diff
	}
	p, err := s.Page(ctx, store.Read{Ref: k.Ref, Entries: 1 << 30, Bytes: 1 << 30})
	if err != nil {
		return err.Error()
	}
	entries, valid := verifyPage(p, protocol.NewChain(0, protocol.Genesis(p.Stream)))
	if !valid || p.Stream != k.Identity || !slices.EqualFunc(entries, k.entries, sameEntry) {
		return fmt.Sprintf("%d of %d entries are valid", len(entries), len(k.entries))
	}
	return ""
}

// checkWrites appends to each stream and reads the entry back. Either may fail, but the
// data must match unless Verify found faults in the file.
func (o baseline) checkWrites(ctx context.Context, t *testing.T, s *sqlite.Store, faults bool) {
	t.Helper()
	var writing sync.WaitGroup
	for name := range o.streams {
		writing.Go(func() {
			w, err := s.Append(ctx, store.Append{Ref: named(name), Batch: singleEntry("more")})
			if err != nil {
				return
			}
			r, err := s.Record(ctx, named(name), w.Last)
			if err == nil && string(r.Data) != "more" && !faults {
				t.Errorf("%s at %d: got %.20q, want more", name, w.Last, r.Data)
			}
		})
	}
	writing.Wait()
}

func isCorruptStream(err error) bool {
	_, ok := errors.AsType[*store.CorruptError](err)
	return ok
}

func sameEntry(a, b protocol.Entry) bool {
	return a.Seq == b.Seq && a.Epoch == b.Epoch && a.Link == b.Link && a.EndsBatch == b.EndsBatch && bytes.Equal(a.Data, b.Data)
}
