package adminservice

import (
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/browse"
	"hearth/relay/store"
)

const (
	// scanStep is the number of entries that a scan reads at a time.
	scanStep = 1000

	// scanBytes limits the bytes that one call scans; the last step may exceed it. It is
	// several times the size of admin.MaxScan typical events.
	scanBytes = 64 << 20

	// maxFacets limits the types and the actors offered as filter choices.
	maxFacets = 256

	// maxCachedActors limits the parsed actors cached during a scan. An agent's actor
	// JSON differs for each run.
	maxCachedActors = 4096
)

// Events implements [admin.EventLog].
func (sv StoreView) Events(ctx context.Context, ref admin.StreamRef, q admin.EventQuery) (admin.EventList, error) {
	if err := sv.requireEvents(ctx, ref); err != nil {
		return admin.EventList{}, err
	}
	filter := newEventFilter(q)
	list := admin.EventList{Events: []admin.Event{}, Down: q.Before}
	if q.Scan <= 0 || q.Scan > admin.MaxScan {
		q.Scan = admin.MaxScan
	}
	s := scan{ref: store.Ref(ref), before: q.Before, limit: q.Scan, bytes: scanBytes}
	if !filter.selective && q.Limit > 0 {
		s.limit, s.bytes = min(s.limit, q.Limit), math.MaxInt // every event read is returned
	}
	err := sv.scanBackward(ctx, s, func(r store.Record) bool {
		if q.Limit > 0 && len(list.Events) >= q.Limit {
			return false
		}
		list.Down = r.Seq
		if e, err := store.ReadEnvelope(r.Data); err != nil {
			if !filter.selective && q.Limit > 0 {
				list.Events = append(list.Events, admin.Event{Position: r.Seq, Size: len(r.Data), Broken: err.Error()})
			}
		} else if filter.match(e) && q.Limit > 0 {
			list.Events = append(list.Events, filter.toEvent(r.Seq, e, len(r.Data)))
		}
		return true
	})
	list.Types, list.Actors = filter.facets()
	return list, err
}

// requireEvents returns an error unless ref is an event stream.
func (sv StoreView) requireEvents(ctx context.Context, ref admin.StreamRef) error {
	s, err := sv.store.Stream(ctx, store.Ref(ref))
	if err == nil && s.Kind != store.Events {
		return admin.ErrNoEvents
	}
	return mapNotFound(err)
}

// scan bounds a backward scan.
type scan struct {
	ref    store.Ref
	before uint64 // exclusive start position; 0 starts at the head
	limit  int    // maximum entries
	bytes  int    // maximum bytes; the last step may exceed it
}

// scanBackward visits entries, newest first, until visit returns false or a limit is
// reached.
func (sv StoreView) scanBackward(ctx context.Context, s scan, visit func(store.Record) bool) error {
	for s.limit > 0 && s.bytes > 0 && s.before != 1 {
		list, err := sv.store.Back(ctx, s.ref, s.before, min(s.limit, scanStep))
		if err != nil {
			return mapNotFound(err)
		}
		if len(list) == 0 {
			return nil
		}
		for _, r := range list {
			if !visit(r) {
				return nil
			}
			s.bytes -= len(r.Data)
		}
		s.limit -= len(list)
		s.before = list[len(list)-1].Seq
	}
	return nil
}

// eventFilter matches events against a query and collects the types and actors that it
// sees.
type eventFilter struct {
	selective bool // the query has at least one condition
	types     []string
	actor     string
	text      []byte // in lower case

	typeCache  map[string]string      // keyed by raw JSON
	actorCache map[string]admin.Actor // keyed by raw JSON
	actors     map[string]admin.Actor // keyed by participant
}

func newEventFilter(q admin.EventQuery) *eventFilter {
	return &eventFilter{
		selective: len(q.Types) > 0 || q.Actor != "" || q.Text != "", types: q.Types, actor: q.Actor, text: []byte(strings.ToLower(q.Text)),
		typeCache: make(map[string]string), actorCache: make(map[string]admin.Actor), actors: make(map[string]admin.Actor),
	}
}

func (f *eventFilter) match(e store.Envelope) bool {
	kind, actor := f.typeOf(e), f.actorOf(e)
	return (len(f.types) == 0 || slices.Contains(f.types, kind)) &&
		(f.actor == "" || actor.Participant() == f.actor) &&
		(len(f.text) == 0 || render.Contains(e.Event, f.text) || strings.Contains(strings.ToLower(e.ID), string(f.text)))
}

func (f *eventFilter) typeOf(e store.Envelope) string {
	if kind, ok := f.typeCache[string(e.Type)]; ok {
		return kind
	}
	kind, err := store.Text(e.Type)
	if err != nil {
		return string(e.Type)
	}
	putBounded(f.typeCache, maxFacets, string(e.Type), kind)
	return kind
}

func (f *eventFilter) actorOf(e store.Envelope) admin.Actor {
	if actor, ok := f.actorCache[string(e.Actor)]; ok {
		return actor
	}
	actor := browse.ParseActor(e.Actor)
	putBounded(f.actorCache, maxCachedActors, string(e.Actor), actor)
	putBounded(f.actors, maxFacets, actor.Participant(), actor)
	return actor
}

// putBounded sets m[key] unless m already has limit entries.
func putBounded[V any](m map[string]V, limit int, key string, value V) {
	if len(m) < limit {
		m[key] = value
	}
}

// facets returns the types and actors seen so far.
func (f *eventFilter) facets() ([]string, []admin.Actor) {
	return slices.Collect(maps.Values(f.typeCache)), slices.Collect(maps.Values(f.actors))
}

func (f *eventFilter) toEvent(seq uint64, e store.Envelope, size int) admin.Event {
	return admin.Event{
		Position: seq, At: e.TS, ID: e.ID, Type: f.typeOf(e), Actor: f.actorOf(e), Size: size, Summary: render.Summary(e.Event),
	}
}
