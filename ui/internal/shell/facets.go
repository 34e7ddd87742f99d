package shell

import (
	"context"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
)

const (
	// FacetScanLimit is the number of events that one request scans for types and actors.
	FacetScanLimit = 20_000

	// maxFacets limits the number of types, and of actors.
	maxFacets = 256
)

// Facets collects the event types and actors of a whole stream. Use it on the UI thread.
// The zero value has none.
type Facets struct {
	Ref  admin.StreamRef
	Head uint64 // the position up to which Update reads

	// Types has a position for each type. An event of that type is among the FacetScanLimit
	// events before that position.
	Types  map[string]uint64
	Actors map[admin.Actor]uint64 // like Types

	env      *Env
	onChange func()
	covered  uint64 // all events up to this position have been read
	job      *Job
	err      error
}

// NewFacets returns the empty facets of a stream.
func NewFacets(env *Env, s admin.Stream, onChange func()) *Facets {
	return &Facets{
		Ref:      s.StreamRef,
		Head:     s.Head,
		Types:    map[string]uint64{},
		Actors:   map[admin.Actor]uint64{},
		env:      env,
		onChange: onChange,
	}
}

// Update reads the events that are not covered yet, newest first.
func (f *Facets) Update() {
	if !f.job.Running() {
		f.err = nil
		f.read(f.Head+1, f.Head)
	}
}

// Cancel ends an update.
func (f *Facets) Cancel() { f.job.Cancel() }

// read continues an update that began at head.
func (f *Facets) read(before, head uint64) {
	defer f.onChange()
	if before <= f.covered+1 {
		f.covered = head
		return
	}

	q := admin.EventQuery{Before: before, Scan: int(min(before-1-f.covered, FacetScanLimit))}
	f.job = f.env.StartJob(func(ctx context.Context) (func(), error) {
		list, err := f.env.Owner.Events(ctx, f.Ref, q)
		return func() {
			addFacets(f.Types, list.Types, before)
			addFacets(f.Actors, list.Actors, before)
			f.read(list.Down, head)
		}, err
	}, func(err error) {
		f.err = err
		f.onChange()
	})
}

func addFacets[T comparable](set map[T]uint64, values []T, before uint64) {
	for _, value := range values {
		if len(set) < maxFacets {
			set[value] = max(set[value], before)
		}
	}
}

// Note says why a menu with count options is incomplete, or returns "".
func (f *Facets) Note(count int) string {
	switch {
	case f.err != nil:
		return format.Shorten("Incomplete. "+format.Error(f.err), format.MaxLineLen)
	case count >= maxFacets:
		return "Only " + format.Number(maxFacets) + " are listed."
	case f.job.Running():
		return "Looking for more…"
	default:
		return ""
	}
}
