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
	// Announced lists the interfaces on which the relay is announced: the interface is up, and the
	// last announcement or answer was sent without an error. That packet can be as old as the
	// last query, and does not prove that another device receives it.
	Announced []Announcement `json:"announced"`

	// Unused lists the other interfaces, with reasons.
	Unused []UnusedInterface `json:"unused"`

	// Quiet explains why the relay is not announced at all. It is empty otherwise.
	Quiet string `json:"quiet,omitempty"`

	// Found lists the discovered relays, including this one.
	Found []FoundRelay `json:"found"`

	// Trouble is the error that prevents discovery, if any.
	Trouble string `json:"trouble,omitempty"`
}

// Announcement is one network interface on which the relay is announced.
type Announcement struct {
	Interface string   `json:"interface"`
	Addresses []string `json:"addresses"`
	Instance  string   `json:"instance"` // mDNS instance name
}

// UnusedInterface is one network interface on which the relay is not announced.
type UnusedInterface struct {
	Interface string `json:"interface"`
	Reason    string `json:"reason"` // a clause, suitable after "not announced: "
}

// FoundRelay is a relay discovered on the network.
type FoundRelay struct {
	Name   string    `json:"name"`
	ID     string    `json:"id,omitempty"` // empty if not announced
	Host   string    `json:"host"`
	URLs   []string  `json:"urls"`
	Key    KeyNeed   `json:"key"`
	Self   bool      `json:"self"` // whether it is this relay
	SeenAt time.Time `json:"seen_at"`

	// Stale reports whether the relay has missed several queries, for example after a
	// crash.
	Stale bool `json:"stale"`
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
	Title   string  `json:"title"`
	Outcome Outcome `json:"outcome"`
	Detail  string  `json:"detail"`            // the finding
	Advice  string  `json:"todo,omitempty"`    // suggested fix, if any
	Command string  `json:"command,omitempty"` // shell command for the fix, if any

	Kind CheckKind `json:"kind,omitempty"`
}

// CheckKind marks the checks that pairing treats specially. It is empty for the others.
type CheckKind string

// Check kinds.
const (
	CheckAnnounced     CheckKind = "announced"
	CheckFirewall      CheckKind = "firewall"       // only if one was found
	CheckAddressChange CheckKind = "address_change" // concerns only devices that know the old address
)

// Outcome is the result of a Check.
type Outcome string

// Check outcomes.
const (
	OutcomeGood    Outcome = "good"
	OutcomeBad     Outcome = "bad"
	OutcomeUnknown Outcome = "unknown" // cannot be determined from this computer
)

var getNeighbourhood = declareQuery(Route{Pattern: "GET /neighbourhood"}, Owner.Neighbourhood)

// Neighbourhood implements [Owner].
func (c Client) Neighbourhood(ctx context.Context) (Neighbourhood, error) {
	return getNeighbourhood.call(ctx, c, none{})
}

// A self-test listens on the network for seconds, so few may run at once.
var selfTest = declareQuery(
	Route{Pattern: "POST /selftest", ReadOnly: true, MaxConcurrent: 2, Busy: "a network test is already running: try again in a moment"},
	Owner.SelfTest,
)

// SelfTest implements [Owner].
func (c Client) SelfTest(ctx context.Context) ([]Check, error) {
	return selfTest.call(ctx, c, none{})
}

type askRequest struct {
	Address string `json:"address"`
}

var ask = declare(
	Route{Pattern: "GET /ask", Params: "address"},
	func(o Owner, ctx context.Context, r askRequest) (Check, error) { return o.Ask(ctx, r.Address) },
)

// Ask implements [Owner].
func (c Client) Ask(ctx context.Context, address string) (Check, error) {
	return ask.call(ctx, c, askRequest{Address: address})
}
