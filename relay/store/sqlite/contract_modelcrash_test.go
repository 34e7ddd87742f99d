package sqlite_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"hearth/relay/store"

	"pgregory.net/rapid"
)

// crash simulates a kill between a commit and its responses while all streams are being
// written, then reopens the store. Exactly the published writes must survive.
func (d *modelDriver) crash(t *testing.T, rt *rapid.T) {
	rt.Helper()
	moves := rapid.IntRange(0, 2).Draw(rt, "heads before the kill")
	appends := make(map[store.Ref]store.Append)
	publishes := make(map[store.Ref]store.Publish)
	for i, ref := range d.refs() {
		if s := d.model.streams[ref]; s != nil && s.kind == store.Events {
			publishes[ref] = d.publishRequest(rt, ref)
			continue
		}
		a := store.Append{Ref: ref, Batch: batch(3, drawEntries(rt)...)}
		if i == 0 { // spans several transactions
			a.Batch = batch(3, slices.Repeat([]string{strings.Repeat("z", 400_000)}, 3)...)
		}
		appends[ref] = a
	}
	snapshot := t.TempDir()
	begin := len(d.publishedHeads())
	published, killed := d.killAfter(begin+moves, func() { copyFolder(t, d.folder, snapshot) })
	var writing sync.WaitGroup
	for _, a := range appends {
		writing.Go(func() {
			if _, err := d.Append(d.ctx, a); err != nil {
				t.Errorf("appending to %s: %v", a.Name, err)
			}
		})
	}
	for _, p := range publishes {
		writing.Go(func() {
			_, err := d.Publish(d.ctx, p)
			if _, refusal := d.model.publish(p); refusal == nil && err != nil {
				t.Errorf("publishing to %s: %v", p.Name, err)
			}
		})
	}
	writing.Wait()
	killed()
	if err := d.Close(); err != nil {
		t.Errorf("closing: %v", err)
	}
	if err := os.RemoveAll(d.folder); err != nil {
		t.Error(err)
	}
	d.folder = snapshot
	d.Store = d.open(t, snapshot, d.recordHeads)
	for _, m := range published()[begin:] {
		if p, ok := publishes[m.Ref]; ok {
			d.recoverPublish(rt, p, m)
			continue
		}
		want, refusal := d.model.append(appends[m.Ref], m.Stream)
		if refusal != nil || want.Repeated || want.Last != m.Head {
			rt.Fatalf("published %+v, want %+v, %v", m, want, refusal)
		}
		d.moves = append(d.moves, m)
	}
	for _, p := range publishes {
		d.recoverCommand(rt, p)
	}
	d.compare(rt)
}

// recoverPublish adds a publish request that survived the crash to the model, with its
// IDs and command result.
func (d *modelDriver) recoverPublish(rt *rapid.T, p store.Publish, m store.Moved) {
	want, refusal := d.model.publish(p)
	if refusal != nil || want.Last != m.Head {
		rt.Fatalf("published %+v, want %+v, %v", m, want, refusal)
	}
	d.adopt(rt, p, m.Stream, want)
	if p.Command == nil {
		return
	}
	for id, seq := range d.model.streams[p.Ref].ids {
		if seq == want.First {
			d.model.commands[*p.Command] = store.Published{Seq: seq, ID: id}.Result()
		}
	}
}

// recoverCommand adds a command that wrote no event to the model if it was committed.
// Such commits publish no head, so the store must be asked.
func (d *modelDriver) recoverCommand(rt *rapid.T, p store.Publish) {
	if p.Command == nil || d.model.commands[*p.Command] != nil {
		return
	}
	result, found, err := d.SavedResult(d.ctx, *p.Command)
	want, refusal := d.model.publish(p)
	switch {
	case err != nil:
		rt.Fatal(err)
	case !found:
	case refusal != nil || want.First > 0 || string(result) != string(want.Events[0].Result()):
		rt.Fatalf("Recall(%+v) = %s, want %+v, %v", p.Command, result, want, refusal)
	default:
		d.model.commands[*p.Command] = result
	}
}

// killAfter calls kill once: on the store's goroutine when more than moves heads have
// been published, or else from killed. killed also discards the heads published after the
// kill.
func (s *testStore) killAfter(moves int, kill func()) (published func() []store.Moved, killed func()) {
	var once sync.Once
	var kept int
	do := func() { once.Do(func() { kill(); kept = len(s.moves) }) }
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onPublish = func() {
		if len(s.moves) > moves {
			do()
		}
	}
	killed = func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		do()
		s.onPublish, s.moves = nil, s.moves[:kept]
	}
	return s.publishedHeads, killed
}

func copyFolder(t *testing.T, from, to string) {
	files, err := os.ReadDir(from)
	if err != nil {
		t.Error(err)
	}
	for _, f := range files {
		data, err := os.ReadFile(filepath.Join(from, f.Name()))
		if err == nil {
			err = os.WriteFile(filepath.Join(to, f.Name()), data, 0o600)
		}
		if err != nil {
			t.Error(err)
		}
	}
}
