// Package outdated finds the runs that a retry of many runs leaves out.
//
// A tick's run is outdated once the run of a later tick has succeeded in the same rule, stream and
// scope. Retrying it could switch a heater on after its "off". A run that a restore has held may
// have succeeded too, so it counts unless it is retried as well. The package reads the stream's
// events, because the relay deletes succeeded runs by age, and backups omit them.
package outdated

import (
	"encoding/json"
	"fmt"
	"iter"
	"math"
	"slices"
	"time"
)

// Types lists the event types that [Find] needs.
var Types = []string{"tick", "rule_fired", "run_succeeded", "run_skipped"}

// Tick is the cause of an outdated run.
type Tick struct {
	Schedule string
	At       time.Time // the scheduled time

	seq uint64
}

// Run identifies a run.
type Run struct {
	Space, Stream, ID string
	FiredAt           uint64 // position
}

// Reader returns the envelopes of a stream that follow a position, oldest first. It omits those
// whose type is not in [Types].
type Reader func(space, stream string, after uint64) iter.Seq2[[]byte, error]

// Find returns the tick of each run that is outdated, by the run's index. held lists the runs that
// are held now. Find reads each stream from its oldest run, and only until all its runs are decided.
func Find(runs, held []Run, read Reader) (map[int]Tick, error) {
	outdated := make(map[int]Tick)
	finders := make(map[[2]string]*finder)
	for i, run := range runs {
		key := [2]string{run.Space, run.Stream}
		if finders[key] == nil {
			finders[key] = newFinder(outdated)
		}
		finders[key].undecided[run.ID] = i
		finders[key].first = min(finders[key].first, max(run.FiredAt, 1))
	}

	for _, run := range held {
		if f := finders[[2]string{run.Space, run.Stream}]; f != nil {
			_, retried := f.undecided[run.ID]
			f.held[run.ID] = !retried
		}
	}

	for key, f := range finders {
		if err := f.scan(read(key[0], key[1], f.first-1)); err != nil {
			return nil, fmt.Errorf("cannot tell which runs of stream %s are outdated: %w", key[1], err)
		}
	}
	return outdated, nil
}

// envelope has the fields of all [Types].
type envelope struct {
	Seq   uint64 `json:"seq"`
	Event struct {
		Type     string    `json:"type"`
		Schedule string    `json:"schedule"`
		At       time.Time `json:"at"`
		Rule     string    `json:"rule"`
		ScopeKey string    `json:"scope_key"`
		FiringID string    `json:"firing_id"`
		Matched  []uint64  `json:"matched"`
		RunID    string    `json:"run_id"`
		Held     bool      `json:"held"`
	} `json:"event"`
}

// queue identifies the runs that can undo each other.
type queue struct{ rule, scope string }

// firing is a run that a tick has caused.
type firing struct {
	queue queue
	tick  Tick
}

// finder decides the runs of one stream.
type finder struct {
	first     uint64             // position of the oldest run
	undecided map[string]int     // the indexes of the runs, by ID
	held      map[string]bool    // the IDs of the runs that stay held
	ticks     map[uint64]Tick    // by position
	firings   map[string]firing  // by run ID, until the run succeeds
	waiting   map[queue][]string // the IDs of the undecided runs
	outdated  map[int]Tick
}

func newFinder(outdated map[int]Tick) *finder {
	return &finder{
		first:     math.MaxUint64,
		undecided: make(map[string]int),
		held:      make(map[string]bool),
		ticks:     make(map[uint64]Tick),
		firings:   make(map[string]firing),
		waiting:   make(map[queue][]string),
		outdated:  outdated,
	}
}

func (f *finder) scan(envelopes iter.Seq2[[]byte, error]) error {
	for text, err := range envelopes {
		if err != nil {
			return err
		}
		var e envelope
		if err := json.Unmarshal(text, &e); err != nil {
			return err
		}

		switch e.Event.Type {
		case "tick":
			f.ticks[e.Seq] = Tick{Schedule: e.Event.Schedule, At: e.Event.At, seq: e.Seq}
		case "rule_fired":
			f.addFiring(e.Event.FiringID, queue{e.Event.Rule, e.Event.ScopeKey}, e.Event.Matched)
		case "run_succeeded":
			f.addSuccess(e.Event.RunID)
		case "run_skipped":
			if _, retried := f.undecided[e.Event.RunID]; e.Event.Held && !retried {
				f.addSuccess(e.Event.RunID)
			}
		}
		if len(f.undecided) == 0 {
			break
		}
	}
	return nil
}

func (f *finder) addFiring(id string, q queue, matched []uint64) {
	var last uint64
	if len(matched) > 0 {
		last = matched[len(matched)-1]
	}
	tick, isTick := f.ticks[last]
	if !isTick {
		delete(f.undecided, id)
		return
	}

	f.firings[id] = firing{q, tick}
	if _, asked := f.undecided[id]; asked {
		f.waiting[q] = append(f.waiting[q], id)
	}
	if f.held[id] {
		f.addSuccess(id)
	}
}

func (f *finder) addSuccess(id string) {
	later, isTick := f.firings[id]
	if !isTick {
		return
	}

	f.waiting[later.queue] = slices.DeleteFunc(f.waiting[later.queue], func(other string) bool {
		tick := f.firings[other].tick
		if tick.seq < later.tick.seq {
			f.outdated[f.undecided[other]] = tick
		} else if other != id {
			return false
		}
		delete(f.undecided, other)
		return true
	})
	delete(f.firings, id)
}
