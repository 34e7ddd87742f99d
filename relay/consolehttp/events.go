package consolehttp

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"hearth/relay/console"
)

// EventList is the JSON form of [console.EventList].
type EventList struct {
	Events []Event  `json:"events"`
	Down   uint64   `json:"down"`
	Types  []string `json:"types"`
	Actors []Actor  `json:"actors"`
}

// EventListOf converts l to its JSON form.
func EventListOf(l console.EventList) EventList {
	return EventList{mapSlice(l.Events, EventOf), l.Down, nonNil(l.Types), mapSlice(l.Actors, ActorOf)}
}

// Console converts l to the console type.
func (l EventList) Console() console.EventList {
	return console.EventList{
		Events: mapSlice(l.Events, Event.Console), Down: l.Down, Types: mapSliceOrNil(l.Types, itself), Actors: mapSliceOrNil(l.Actors, Actor.Console),
	}
}

func itself(text string) string { return text }

// Event is the JSON form of [console.Event].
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
func EventOf(e console.Event) Event {
	return Event{e.Position, e.At, e.ID, e.Type, ActorOf(e.Actor), e.Size, e.Summary, e.Broken}
}

// Console converts e to the console type.
func (e Event) Console() console.Event {
	return console.Event{
		Position: e.Position, At: e.At, ID: e.ID, Type: e.Type, Actor: e.Actor.Console(), Size: e.Size, Summary: e.Summary, Broken: e.Broken,
	}
}

// Actor is the JSON form of [console.Actor].
type Actor struct {
	Kind string `json:"kind"`
	ID   string `json:"id"`
	Name string `json:"name,omitempty"`
}

// ActorOf converts a to its JSON form.
func ActorOf(a console.Actor) Actor { return Actor(a) }

// Console converts a to the console type.
func (a Actor) Console() console.Actor { return console.Actor(a) }

// Chain is the JSON form of [console.Chain].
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

// Related is the JSON form of [console.Related].
type Related struct {
	Event    Event            `json:"event"`
	Relation console.Relation `json:"relation"`
}

// RelatedOf converts r to its JSON form.
func RelatedOf(r console.Related) Related { return Related{EventOf(r.Event), r.Relation} }

// Console converts r to the console type.
func (r Related) Console() console.Related {
	return console.Related{Event: r.Event.Console(), Relation: r.Relation}
}

// ChainOf converts c to its JSON form.
func ChainOf(c console.Chain) Chain {
	return Chain{
		Began: c.Began, Firing: c.Firing, Run: c.Run, Causes: mapSlice(c.Causes, RelatedOf), Effects: mapSlice(c.Effects, RelatedOf),
		From: c.From, To: c.To, Head: c.Head, MoreCauses: c.MoreCauses, MoreEffects: c.MoreEffects,
	}
}

// Console converts c to the console type.
func (c Chain) Console() console.Chain {
	return console.Chain{
		Began: c.Began, Firing: c.Firing, Run: c.Run, Causes: mapSliceOrNil(c.Causes, Related.Console), Effects: mapSliceOrNil(c.Effects, Related.Console),
		From: c.From, To: c.To, Head: c.Head, MoreCauses: c.MoreCauses, MoreEffects: c.MoreEffects,
	}
}

// typeSeparator joins event types in a query. Types contain no control characters.
const typeSeparator = "\n"

// eventRoutes look into streams of events.
func eventRoutes(c console.EventLog) map[string]route {
	return map[string]route{
		Prefix + "events": {answer: func(r *http.Request, q query) (any, error) {
			filter, err := q.events()
			if err != nil {
				return nil, err
			}
			list, err := c.Events(r.Context(), q.ref(), filter)
			return EventListOf(list), eventsError(err)
		}, parameters: []string{"space", "name", "before", "limit", "scan", "types", "actor", "text"}},
		Prefix + "chain": {answer: func(r *http.Request, q query) (any, error) {
			position, err := q.position("position")
			if err != nil {
				return nil, err
			}
			scan, err := q.scan()
			if err != nil {
				return nil, err
			}
			chain, err := c.Chain(r.Context(), q.ref(), position, scan)
			return ChainOf(chain), eventsError(err)
		}, parameters: []string{"space", "name", "position", "scan"}},
	}
}

var errNoEvents = &Refusal{Status: http.StatusConflict, Code: "wrong_kind", Message: console.ErrNoEvents.Error()}

func eventsError(err error) error {
	if errors.Is(err, console.ErrNoEvents) {
		return errNoEvents
	}
	return err
}

// events reads which events are looked for. The error is a *Refusal.
func (q query) events() (filter console.EventQuery, err error) {
	if filter.Before, err = q.position("before"); err != nil {
		return filter, err
	}
	if q["limit"] != "0" {
		if filter.Limit, err = q.limit(); err != nil {
			return filter, err
		}
	}
	if filter.Scan, err = q.scan(); err != nil {
		return filter, err
	}
	if q["types"] != "" {
		filter.Types = strings.Split(q["types"], typeSeparator)
	}
	filter.Actor, filter.Text = q["actor"], q["text"]
	return filter, nil
}

// scan reads how many events may be looked at; without it, as many as ever are. The
// error is a *Refusal.
func (q query) scan() (int, error) {
	text, ok := q["scan"]
	if !ok {
		return console.MaxScan, nil
	}
	n, err := strconv.ParseUint(text, 10, 32)
	if err != nil || n < 1 || n > console.MaxScan {
		return 0, badRequest("scan is a number from 1 to %d", console.MaxScan)
	}
	return int(n), nil
}

// Events implements [console.EventLog]. It returns at most 1,000 items.
func (c *Client) Events(ctx context.Context, ref console.StreamRef, filter console.EventQuery) (console.EventList, error) {
	q := streamQuery(ref)
	q.Set("before", strconv.FormatUint(filter.Before, 10))
	q.Set("limit", formatLimit(filter.Limit))
	setScan(q, filter.Scan)
	q.Set("types", strings.Join(filter.Types, typeSeparator))
	q.Set("actor", filter.Actor)
	q.Set("text", filter.Text)
	list, err := get[EventList](ctx, c, "events", q)
	if err != nil {
		return console.EventList{}, restoreNoEvents(err)
	}
	return list.Console(), nil
}

// Chain implements [console.EventLog].
func (c *Client) Chain(ctx context.Context, ref console.StreamRef, position uint64, scan int) (console.Chain, error) {
	q := streamQuery(ref)
	q.Set("position", strconv.FormatUint(position, 10))
	setScan(q, max(scan, 1))
	chain, err := get[Chain](ctx, c, "chain", q)
	return chain.Console(), restoreNoEvents(err)
}

// setScan sets the scan limit unless it is the default.
func setScan(q url.Values, scan int) {
	if 0 < scan && scan < console.MaxScan {
		q.Set("scan", strconv.Itoa(scan))
	}
}

// restoreNoEvents converts a wrong_kind refusal back to console.ErrNoEvents.
func restoreNoEvents(err error) error {
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == errNoEvents.Code {
		return console.ErrNoEvents
	}
	return err
}
