package admin

import (
	"context"
	"slices"
	"time"
)

// EventLog inspects event streams (KindEvents). Its methods return ErrNoEvents for other
// streams.
type EventLog interface {
	// Events lists a stream's events, newest first. It scans a bounded number of events
	// and reports where it stopped.
	Events(ctx context.Context, ref StreamRef, q EventQuery) (EventList, error)

	// Chain traces the causes and effects of an event within its stream. It reads at most
	// scan events in each direction. It returns ErrNotFound if the position does not
	// exist.
	Chain(ctx context.Context, ref StreamRef, position uint64, scan int) (Chain, error)
}

// MaxScan is the maximum number of events that one call scans. That takes a few tenths of
// a second, so an abandoned search ends quickly.
const MaxScan = 50_000

// RelayStream is the name of the stream that holds a space's system events.
const RelayStream = "_relay"

// RecoveryStream is the name of the stream that holds the keys of a space's folders for the recovery file.
const RecoveryStream = "hearth.recovery"

// EventQuery selects events. Zero filter fields match everything.
type EventQuery struct {
	Before uint64   // exclusive upper bound; 0 starts at the head
	Limit  int      // maximum number of events; 0 collects only types and actors
	Scan   int      // maximum number of events to scan; defaults to and is capped at MaxScan
	Types  []string // event types
	Actor  string   // an Actor.Participant value
	Text   string   // case-insensitive substring of the event or its ID
}

// EventList is a page of events.
type EventList struct {
	Events []Event `json:"events"` // newest first

	// Down is the lowest position scanned; 1 means that the scan is complete. Pass it as
	// EventQuery.Before to continue.
	Down uint64 `json:"down"`

	// Types and Actors are collected from all scanned events, matching or not. They are
	// unordered and limited to a few hundred.
	Types  []string `json:"types"`
	Actors []Actor  `json:"actors"`
}

// Event summarizes an event.
type Event struct {
	Position uint64    `json:"position"`
	At       time.Time `json:"at,omitzero"`
	ID       string    `json:"id"`
	Type     string    `json:"type"`
	Actor    Actor     `json:"actor"`
	Size     int       `json:"size"`    // envelope size in bytes
	Summary  string    `json:"summary"` // one line, safe to display

	// Broken explains why the event cannot be decoded. If it is set, only Position and
	// Size are valid.
	Broken string `json:"broken,omitempty"`
}

// Actor is the publisher of an event.
type Actor struct {
	Kind string `json:"kind"`           // user, agent, external_agent, system or source
	ID   string `json:"id"`             // unique within its kind
	Name string `json:"name,omitempty"` // display name; may be empty
}

// Participant returns a string that uniquely identifies the actor.
func (a Actor) Participant() string { return a.Kind + ":" + a.ID }

// Chain lists the events related to an event by its correlation_id or causation.
type Chain struct {
	Began string `json:"began"` // ID of the chain's first event; empty if it is this event

	// Firing and Run are the IDs in the event's causation, if any.
	Firing string `json:"firing,omitempty"`
	Run    string `json:"run,omitempty"`

	Causes  []Related `json:"causes"`  // earlier events, oldest first
	Effects []Related `json:"effects"` // later events, oldest first

	// From and To delimit the scanned positions. Head is the stream's head at that time.
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	Head uint64 `json:"head"`

	// MoreCauses and MoreEffects report whether the lists were truncated.
	MoreCauses  bool `json:"more_causes,omitempty"`
	MoreEffects bool `json:"more_effects,omitempty"`
}

// Related is an event in a Chain.
type Related struct {
	Event    `json:"event"`
	Relation Relation `json:"relation"`
}

// Relation describes how an event relates to the traced event.
type Relation string

// Relations.
const (
	RelationBegan   Relation = "began"   // first event of the chain
	RelationMatched Relation = "matched" // matched by the rule that fired
	RelationFired   Relation = "fired"   // a firing that matched or caused the traced event
	RelationRan     Relation = "ran"     // part of the run that published the traced event
	RelationChain   Relation = "chain"   // same correlation_id
)

// Has reports whether any of the links has relation r.
func Has(links []Related, r Relation) bool {
	return slices.ContainsFunc(links, func(l Related) bool { return l.Relation == r })
}
