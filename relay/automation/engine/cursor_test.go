package engine

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/relay/store"
)

const otherEvent = `{"type":"other"}`

// newLazyEngine returns an engine whose rule has passed three events without a match, and the
// path of its database.
func newLazyEngine(t *testing.T) (*testEngine, string) {
	path := filepath.Join(t.TempDir(), "hearth.db")
	p := openTestEngine(t, path, 0)
	p.put(onPing)
	p.evaluate()
	for range 3 {
		p.publish(otherEvent)
		p.evaluate()
	}
	return p, path
}

// afterKill returns an engine on the files that a kill would leave now.
func afterKill(t *testing.T, path string) *testEngine {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Dir(path))); err != nil {
		t.Fatal(err)
	}
	return openTestEngine(t, filepath.Join(dir, filepath.Base(path)), 0)
}

func (p *testEngine) cursorOfPong() uint64 {
	_, s := p.status("pong")
	return s.Cursor
}

func TestBareCursorMoveWritesNothing(t *testing.T) {
	p, path := newLazyEngine(t)
	p.publish(otherEvent)
	before, _ := os.Stat(path + "-wal")
	p.evaluate()
	after, _ := os.Stat(path + "-wal")
	equal(t, "size of the WAL", before.Size(), after.Size())
	equal(t, "cursor in the status", uint64(4), p.cursorOfPong())

	_, records, err := p.store.AutomationRecords(t.Context(), home)
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "cursor in a backup", &store.Evaluated{Cursor: 4}, records[0].Evaluated)

	restarted := afterKill(t, path)
	restarted.evaluate()
	equal(t, "cursor after a kill", uint64(4), restarted.cursorOfPong())
	equal(t, "runs after a kill", 0, len(restarted.runs()))
}

func TestCursorIsSaved(t *testing.T) {
	for _, tt := range []struct {
		name   string
		act    func(p *testEngine)
		cursor uint64
		runs   int
	}{
		{"stop", func(p *testEngine) { p.store.Close() }, 3, 0},
		{"edit", func(p *testEngine) { p.put(strings.ReplaceAll(onPing, `"ping"`, `"other"`)) }, 3, 0},
		{"disable", func(p *testEngine) { p.put(strings.Replace(onPing, "{", `{"enabled":false,`, 1)) }, 3, 0},
		{"firing", func(p *testEngine) {
			p.publish(`{"type":"ping"}`)
			p.evaluate()
		}, 4, 1},
		{"many events", func(p *testEngine) {
			p.publish(slices.Repeat([]string{otherEvent}, 98)...)
			p.evaluate()
		}, 101, 0},
		{"replay", func(p *testEngine) {
			if _, _, err := p.Replay(p.t.Context(), Replay{Ref: home, Rule: "pong", From: 3, Actor: testUser}); err != nil {
				p.t.Fatal(err)
			}
		}, 3, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p, path := newLazyEngine(t)
			tt.act(p)

			restarted := afterKill(t, path)
			equal(t, "cursor", tt.cursor, restarted.cursorOfPong())
			restarted.evaluate()
			equal(t, "runs", tt.runs, len(restarted.runs()))
		})
	}
}

func TestEditAfterKillSkipsPassedEvents(t *testing.T) {
	p, path := newLazyEngine(t)
	restarted := afterKill(t, path)
	restarted.versions = p.versions
	restarted.put(strings.ReplaceAll(onPing, `"ping"`, `"other"`))
	restarted.evaluate()
	equal(t, "runs for old events", 0, len(restarted.runs()))

	restarted.publish(otherEvent)
	restarted.evaluate()
	equal(t, "runs for a new event", 1, len(restarted.runs()))
}
