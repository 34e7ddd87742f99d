package automation

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/store"
)

// Actor kinds (docs/protocol/events.md, "The envelope").
const (
	User          = "user"           // a person
	Agent         = "agent"          // a run's action
	ExternalAgent = "external_agent" // an autonomous client
	System        = "system"         // a relay component
	Source        = "source"         // a device or program that reports events
)

// Actor identifies the author of an event or command. The fields in use depend on Kind.
// Name is optional for users and external agents.
type Actor struct {
	Kind       string
	ID         string // User only
	Name       string
	Rule       string // Agent only
	RunID      string // Agent only
	ClientID   string // ExternalAgent only
	OnBehalfOf *Actor // ExternalAgent only: the user it acts for, if any
}

// actorFields is the JSON form of an Actor, in wire order.
type actorFields struct {
	Kind       string  `json:"kind"`
	ID         *string `json:"id,omitempty"`
	Rule       *string `json:"rule,omitempty"`
	RunID      *string `json:"run_id,omitempty"`
	ClientID   *string `json:"client_id,omitempty"`
	Name       *string `json:"name,omitempty"`
	OnBehalfOf *Actor  `json:"on_behalf_of,omitempty"`
}

// Participant returns the actor's unique "kind:id" string. Command results are stored
// under it.
func (a Actor) Participant() string {
	id := a.Name
	switch a.Kind {
	case User:
		id = a.ID
	case Agent:
		id = a.RunID
	case ExternalAgent:
		id = a.ClientID
	}
	return a.Kind + ":" + id
}

// fields returns the JSON form of a. ok is false if a required field is missing or a
// field of another kind is set.
func (a Actor) fields() (f actorFields, ok bool) {
	f = actorFields{Kind: a.Kind}
	rest := a
	rest.Kind, rest.Name = "", ""
	switch a.Kind {
	case User:
		f.ID, rest.ID = &a.ID, ""
		f.Name = stringOrNil(a.Name)
		ok = a.ID != ""
	case Agent:
		f.Rule, f.RunID, f.Name = &a.Rule, &a.RunID, &a.Name
		rest.Rule, rest.RunID = "", ""
		ok = a.Rule != "" && a.RunID != "" && a.Name != ""
	case ExternalAgent:
		f.ClientID, f.Name, f.OnBehalfOf = &a.ClientID, stringOrNil(a.Name), a.OnBehalfOf
		rest.ClientID, rest.OnBehalfOf = "", nil
		ok = a.ClientID != "" && (a.OnBehalfOf == nil || a.OnBehalfOf.Kind == User)
	case System, Source:
		f.Name = &a.Name
		ok = a.Name != ""
	}
	return f, ok && rest == Actor{}
}

func stringOrNil(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// MarshalJSON encodes the actor. It fails if the fields do not match the kind.
func (a Actor) MarshalJSON() ([]byte, error) {
	f, ok := a.fields()
	if !ok {
		return nil, fmt.Errorf("invalid fields for actor kind %q: %+v", a.Kind, a)
	}
	return json.Marshal(f)
}

// UnmarshalJSON decodes an actor. It ignores unknown fields and keeps unknown kinds,
// because the protocol may add both.
func (a *Actor) UnmarshalJSON(data []byte) error {
	var f actorFields
	if err := json.Unmarshal(data, &f); err != nil {
		return fmt.Errorf("decode actor: %w", err)
	}
	*a = Actor{
		Kind: f.Kind, ID: stringOrEmpty(f.ID), Name: stringOrEmpty(f.Name), Rule: stringOrEmpty(f.Rule), RunID: stringOrEmpty(f.RunID),
		ClientID: stringOrEmpty(f.ClientID), OnBehalfOf: f.OnBehalfOf,
	}
	return nil
}

func stringOrEmpty(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// DefaultSpace is the space of clients that name none; see [access.DefaultSpace].
const DefaultSpace = access.DefaultSpace

// Caller is the authenticated client of a [Service] call.
type Caller struct {
	Space string
	Actor Actor
	Owner bool   // may change the relay's configuration
	Key   string // key ID, if any

	ReadOnly bool // may not publish or send commands
	Browses  bool // its reads change no device's state

	// Restricted takes from the owner the rights to change rules and schedules, and to see
	// hidden parameters and errors.
	Restricted bool

	// Cause and Chain are set when the caller acts for a run. Chain is the default
	// correlation ID of its events; if empty, each starts a new chain.
	Cause *Causation
	Chain string
}

// managesRules reports whether c may change rules and schedules, and see them in full.
func (c Caller) managesRules() bool { return c.Owner && !c.Restricted }

// ActFor returns a caller that acts on behalf of a run, given as "stream/id". Its events
// get the run's causation and chain, so the depth limit also stops loops through external
// programs. It returns a *Rejection if the run is not running.
func (s *Service) ActFor(ctx context.Context, c Caller, stream, runPath string) (Caller, error) {
	runStream, id, _ := strings.Cut(runPath, "/")
	if err := checkStream(runStream); err != nil {
		return c, err
	}
	run, err := s.store.RuleRun(ctx, store.Ref{Space: c.Space, Name: runStream}, id)
	if err != nil {
		return c, err
	}
	if run.Status != store.Running {
		return c, &Rejection{
			Type: NotFound, Entity: "run", ID: id, Cause: cause.RunEnded,
			Message: fmt.Sprintf("cannot act for run %.100q: it is not running", id),
		}
	}
	c.Actor = Actor{Kind: Agent, Rule: run.Rule, RunID: run.ID, Name: cmp.Or(c.Actor.Name, c.Actor.ID)}
	c.Cause = &Causation{FiringID: run.ID, RunID: run.ID, Depth: run.Depth + 1}
	if runStream == stream { // chains do not span streams
		c.Chain = run.Chain
	}
	return c, nil
}
