package adminhttp

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hearth/relay/admin"
)

// EventList is the JSON form of [admin.EventList].
type EventList struct {
	Events []Event  `json:"events"`
	Down   uint64   `json:"down"`
	Types  []string `json:"types"`
	Actors []Actor  `json:"actors"`
}

// EventListOf converts l to its JSON form.
func EventListOf(l admin.EventList) EventList {
	return EventList{mapSlice(l.Events, EventOf), l.Down, nonNil(l.Types), mapSlice(l.Actors, ActorOf)}
}

// Console converts l to the console type.
func (l EventList) Console() admin.EventList {
	return admin.EventList{
		Events: mapSlice(l.Events, Event.Console), Down: l.Down, Types: nilIfEmpty(l.Types), Actors: mapSliceOrNil(l.Actors, Actor.Console),
	}
}

// Event is the JSON form of [admin.Event].
type Event struct {
	Position uint64    `json:"position"`
	At       time.Time `json:"at,omitzero"`
	ID       string    `json:"id"`
	Type     string    `json:"type"`
	Actor    Actor     `json:"actor"`
	Size     int       `json:"size"`
	Summary  string    `json:"summary"`
	Broken   string    `json:"broken,omitempty"`
}

// EventOf converts e to its JSON form.
func EventOf(e admin.Event) Event {
	return Event{e.Position, e.At, e.ID, e.Type, ActorOf(e.Actor), e.Size, e.Summary, e.Broken}
}

// Console converts e to the console type.
func (e Event) Console() admin.Event {
	return admin.Event{
		Position: e.Position, At: e.At, ID: e.ID, Type: e.Type, Actor: e.Actor.Console(), Size: e.Size, Summary: e.Summary, Broken: e.Broken,
	}
}

// Actor is the JSON form of [admin.Actor].
type Actor struct {
	Kind string `json:"kind"`
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// ActorOf converts a to its JSON form.
func ActorOf(a admin.Actor) Actor { return Actor(a) }

// Console converts a to the console type.
func (a Actor) Console() admin.Actor { return admin.Actor(a) }

// Chain is the JSON form of [admin.Chain].
type Chain struct {
	Began       string    `json:"began"`
	Firing      string    `json:"firing,omitempty"`
	Run         string    `json:"run,omitempty"`
	Causes      []Related `json:"causes"`
	Effects     []Related `json:"effects"`
	From        uint64    `json:"from"`
	To          uint64    `json:"to"`
	Head        uint64    `json:"head"`
	MoreCauses  bool      `json:"more_causes,omitempty"`
	MoreEffects bool      `json:"more_effects,omitempty"`
}

// Related is the JSON form of [admin.Related].
type Related struct {
	Event    Event          `json:"event"`
	Relation admin.Relation `json:"relation"`
}

// RelatedOf converts r to its JSON form.
func RelatedOf(r admin.Related) Related { return Related{EventOf(r.Event), r.Relation} }

// Console converts r to the console type.
func (r Related) Console() admin.Related {
	return admin.Related{Event: r.Event.Console(), Relation: r.Relation}
}

// ChainOf converts c to its JSON form.
func ChainOf(c admin.Chain) Chain {
	return Chain{
		Began: c.Began, Firing: c.Firing, Run: c.Run, Causes: mapSlice(c.Causes, RelatedOf), Effects: mapSlice(c.Effects, RelatedOf),
		From: c.From, To: c.To, Head: c.Head, MoreCauses: c.MoreCauses, MoreEffects: c.MoreEffects,
	}
}

// Console converts c to the console type.
func (c Chain) Console() admin.Chain {
	return admin.Chain{
		Began: c.Began, Firing: c.Firing, Run: c.Run, Causes: mapSliceOrNil(c.Causes, Related.Console), Effects: mapSliceOrNil(c.Effects, Related.Console),
		From: c.From, To: c.To, Head: c.Head, MoreCauses: c.MoreCauses, MoreEffects: c.MoreEffects,
	}
}

// typeSeparator joins event types in a query. Types contain no control characters.
const typeSeparator = "\n"

func eventRoutes(c admin.EventLog) map[string]route {
	return map[string]route{
		"GET /events": {params: "space name before limit scan types actor text", allowZeroLimit: true, serve: func(r *request) (any, error) {
			list, err := c.Events(r.Context(), r.ref, admin.EventQuery{
				Before: r.before, Limit: r.limit, Scan: r.scan,
				Types: r.list("types", typeSeparator), Actor: r.query.Get("actor"), Text: r.query.Get("text"),
			})
			return EventListOf(list), eventsError(err)
		}},
		"GET /chain": {params: "space name position scan", serve: func(r *request) (any, error) {
			chain, err := c.Chain(r.Context(), r.ref, r.position, r.scan)
			return ChainOf(chain), eventsError(err)
		}},
	}
}

var errNoEvents = &Refusal{Status: http.StatusConflict, Code: "wrong_kind", Message: admin.ErrNoEvents.Error()}

func eventsError(err error) error {
	if errors.Is(err, admin.ErrNoEvents) {
		return errNoEvents
	}
	return err
}

// Events implements [admin.EventLog]. It returns at most 1,000 items.
func (c *Client) Events(ctx context.Context, ref admin.StreamRef, filter admin.EventQuery) (admin.EventList, error) {
	q := streamQuery(ref)
	q.Set("before", strconv.FormatUint(filter.Before, 10))
	q.Set("limit", formatLimit(filter.Limit))
	setScan(q, filter.Scan)
	q.Set("types", strings.Join(filter.Types, typeSeparator))
	q.Set("actor", filter.Actor)
	q.Set("text", filter.Text)
	list, err := get[EventList](ctx, c, "events", q)
	if err != nil {
		return admin.EventList{}, restoreNoEvents(err)
	}
	return list.Console(), nil
}

// Chain implements [admin.EventLog].
func (c *Client) Chain(ctx context.Context, ref admin.StreamRef, position uint64, scan int) (admin.Chain, error) {
	q := streamQuery(ref)
	q.Set("position", strconv.FormatUint(position, 10))
	setScan(q, max(scan, 1))
	chain, err := get[Chain](ctx, c, "chain", q)
	return chain.Console(), restoreNoEvents(err)
}

// setScan sets the scan limit unless it is the default.
func setScan(q url.Values, scan int) {
	if 0 < scan && scan < admin.MaxScan {
		q.Set("scan", strconv.Itoa(scan))
	}
}

// restoreNoEvents converts a wrong_kind refusal back to admin.ErrNoEvents.
func restoreNoEvents(err error) error {
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == errNoEvents.Code {
		return admin.ErrNoEvents
	}
	return err
}
