package adminhttp

import (
	"time"

	"hearth/relay/admin"
)

// RunList is the JSON form of [admin.RunList].
type RunList struct {
	Runs []Run  `json:"runs"`
	Next uint64 `json:"next"`
}

// RunListOf converts l to its JSON form.
func RunListOf(l admin.RunList) RunList { return RunList{mapSlice(l.Runs, RunOf), l.Next} }

// Console converts l to the console type.
func (l RunList) Console() admin.RunList {
	return admin.RunList{Runs: mapSliceOrNil(l.Runs, Run.Console), Next: l.Next}
}

// Run is the JSON form of [admin.Run].
type Run struct {
	Space       string          `json:"space"`
	Stream      string          `json:"stream"`
	ID          string          `json:"id"`
	Number      uint64          `json:"number"`
	Rule        string          `json:"rule"`
	Scope       string          `json:"scope,omitempty"`
	Status      admin.RunStatus `json:"status"`
	Held        bool            `json:"held,omitempty"`
	Tried       int             `json:"tried"`
	MaxAttempts int             `json:"max_attempts"`
	NextAt      time.Time       `json:"next_at,omitzero"`
	CreatedAt   time.Time       `json:"created_at"`
	UpdatedAt   time.Time       `json:"updated_at"`
	Error       string          `json:"error,omitempty"`
	Step        string          `json:"step,omitempty"`
	FiredAt     uint64          `json:"fired_at"`
	Matched     []uint64        `json:"matched"`
	Attempts    []Attempt       `json:"attempts,omitempty"`
	Active      *bool           `json:"active,omitempty"`
	Reason      string          `json:"reason,omitempty"`
}

// RunOf converts r to its JSON form.
func RunOf(r admin.Run) Run {
	return Run{
		r.Space, r.Name, r.ID, r.Number, r.Rule, r.Scope, r.Status, r.Held, r.Tried, r.MaxAttempts, r.NextAt, r.CreatedAt, r.UpdatedAt,
		r.Error, r.Step, r.FiredAt, nonNil(r.Matched), mapSlice(r.Attempts, AttemptOf), r.Active, r.Reason,
	}
}

// Console converts r to the console type.
func (r Run) Console() admin.Run {
	return admin.Run{
		RunRef: admin.RunRef{StreamRef: admin.StreamRef{Space: r.Space, Name: r.Stream}, ID: r.ID},
		Number: r.Number, Rule: r.Rule, Scope: r.Scope, Status: r.Status, Held: r.Held, Tried: r.Tried, MaxAttempts: r.MaxAttempts,
		NextAt: r.NextAt, CreatedAt: r.CreatedAt, UpdatedAt: r.UpdatedAt, Error: r.Error, Step: r.Step, FiredAt: r.FiredAt,
		Matched: nilIfEmpty(r.Matched), Attempts: mapSliceOrNil(r.Attempts, Attempt.Console), Active: r.Active, Reason: r.Reason,
	}
}

// Attempt is the JSON form of [admin.Attempt].
type Attempt struct {
	Number  int       `json:"number"`
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended,omitzero"`
	Error   string    `json:"error,omitempty"`
	Reason  string    `json:"reason,omitempty"`
}

// AttemptOf converts a to its JSON form.
func AttemptOf(a admin.Attempt) Attempt { return Attempt(a) }

// Console converts a to the console type.
func (a Attempt) Console() admin.Attempt { return admin.Attempt(a) }

// DeadLetter is the JSON form of [admin.DeadLetter].
type DeadLetter struct {
	Space    string    `json:"space"`
	Stream   string    `json:"stream"`
	Number   uint64    `json:"number"`
	Rule     string    `json:"rule"`
	Position uint64    `json:"position"`
	Run      string    `json:"run,omitempty"`
	Error    string    `json:"error"`
	At       time.Time `json:"at"`
}

// DeadLetterOf converts l to its JSON form.
func DeadLetterOf(l admin.DeadLetter) DeadLetter {
	return DeadLetter{l.Space, l.Name, l.Number, l.Rule, l.Position, l.Run, l.Error, l.At}
}

// Console converts l to the console type.
func (l DeadLetter) Console() admin.DeadLetter {
	return admin.DeadLetter{
		StreamRef: admin.StreamRef{Space: l.Space, Name: l.Stream}, Number: l.Number, Rule: l.Rule, Position: l.Position, Run: l.Run,
		Error: l.Error, At: l.At,
	}
}
