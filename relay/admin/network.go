package admin

import (
	"context"
	"time"
)

// Network inspects the local network.
type Network interface {
	// Neighbourhood reports how this relay is announced and which relays were discovered.
	Neighbourhood(ctx context.Context) (Neighbourhood, error)

	// SelfTest diagnoses why other computers cannot discover or reach this relay. It takes
	// a few seconds.
	SelfTest(ctx context.Context) ([]Check, error)

	// Ask probes for a relay at HOST, HOST:PORT or http://HOST:PORT. It takes a few
	// seconds at most. If no relay answers, the result explains why and what to do.
	Ask(ctx context.Context, address string) (Check, error)
}

// Neighbourhood is the status of mDNS announcement and discovery.
type Neighbourhood struct {
	// Announced lists the interfaces on which the relay is announced.
	Announced []Announcement

	// Unused lists the other interfaces, with reasons.
	Unused []UnusedInterface

	// Quiet explains why the relay is not announced at all. It is empty otherwise.
	Quiet string

	// Found lists the discovered relays, including this one.
	Found []FoundRelay

	// Trouble is the error that prevents discovery, if any.
	Trouble string
}

// Announcement is one network interface on which the relay is announced.
type Announcement struct {
	Interface string
	Addresses []string
	Instance  string // mDNS instance name
}

// UnusedInterface is one network interface on which the relay is not announced.
type UnusedInterface struct {
	Interface string
	Reason    string // a clause, suitable after "not announced: "
}

// FoundRelay is a relay discovered on the network.
type FoundRelay struct {
	Name   string
	ID     string // empty if not announced
	Host   string
	URLs   []string
	Key    KeyNeed
	Self   bool // whether it is this relay
	SeenAt time.Time

	// Stale reports whether the relay has missed several queries, for example after a
	// crash.
	Stale bool
}

// KeyNeed reports whether a relay requires a key.
type KeyNeed string

// Key requirements.
const (
	KeyNotTold   KeyNeed = "" // not announced; other implementations may omit it
	KeyNeeded    KeyNeed = "needed"
	KeyNotNeeded KeyNeed = "not needed"
)

// Check is one result of a self-test or probe. Detail and Advice are complete sentences.
type Check struct {
	Title   string
	Outcome Outcome
	Detail  string // the finding
	Advice  string // suggested fix, if any
	Command string // shell command for the fix, if any
}

// Outcome is the result of a Check.
type Outcome string

// Check outcomes.
const (
	OutcomeGood    Outcome = "good"
	OutcomeBad     Outcome = "bad"
	OutcomeUnknown Outcome = "unknown" // cannot be determined from this computer
)
