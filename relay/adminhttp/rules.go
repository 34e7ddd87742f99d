package adminhttp

import (
	"time"

	"hearth/relay/admin"
)

// Rule is the JSON form of [admin.Rule].
type Rule struct {
	Space       string         `json:"space"`
	Name        string         `json:"name"`
	Description string         `json:"description,omitempty"`
	Version     uint64         `json:"version"`
	On          bool           `json:"on"`
	Action      string         `json:"action"`
	Text        string         `json:"text,omitempty"`
	Summary     string         `json:"told"`
	ChangedAt   time.Time      `json:"changed_at"`
	Streams     []RuleInStream `json:"streams"`
}

// RuleOf converts r to its JSON form.
func RuleOf(r admin.Rule) Rule {
	return Rule{
		r.Space, r.Name, r.Description, r.Version, r.On, r.Action, r.Text, r.Summary, r.ChangedAt, mapSlice(r.Streams, RuleInStreamOf),
	}
}

// Console converts r to the console type.
func (r Rule) Console() admin.Rule {
	return admin.Rule{
		RuleRef: admin.RuleRef{Space: r.Space, Name: r.Name}, Description: r.Description, Version: r.Version, On: r.On,
		Action: r.Action, Text: r.Text, Summary: r.Summary, ChangedAt: r.ChangedAt, Streams: mapSliceOrNil(r.Streams, RuleInStream.Console),
	}
}

// RuleInStream is the JSON form of [admin.RuleInStream]. Zero values are omitted,
// because one response may hold 10,000 rules.
type RuleInStream struct {
	Stream  string    `json:"stream"`
	Behind  uint64    `json:"behind,omitempty"`
	Scopes  int       `json:"scopes,omitempty"`
	Letters int       `json:"letters,omitempty"`
	Waiting int       `json:"waiting,omitempty"`
	Running int       `json:"running,omitempty"`
	FiredAt time.Time `json:"fired_at,omitzero"`
	Due     time.Time `json:"due,omitzero"`
	Trouble string    `json:"trouble,omitempty"`
	Warning string    `json:"warning,omitempty"`
	Unarmed bool      `json:"unarmed,omitempty"`
	Overdue bool      `json:"overdue,omitempty"`
	Pending bool      `json:"pending,omitempty"`
	Active  string    `json:"active,omitempty"`
}

// RuleInStreamOf converts r to its JSON form.
func RuleInStreamOf(r admin.RuleInStream) RuleInStream { return RuleInStream(r) }

// Console converts r to the console type.
func (r RuleInStream) Console() admin.RuleInStream { return admin.RuleInStream(r) }

// Trial is the JSON form of [admin.Trial].
type Trial struct {
	Stream  StreamRef `json:"stream"`
	Events  uint64    `json:"events"`
	Since   time.Time `json:"since,omitzero"`
	Fired   int       `json:"fired"`
	Latest  time.Time `json:"latest,omitzero"`
	Errors  int       `json:"errors"`
	Error   string    `json:"error,omitempty"`
	Warning string    `json:"warning,omitempty"`
	Active  *bool     `json:"active,omitempty"`
	Alert   string    `json:"alert,omitempty"`
	Summary string    `json:"summary,omitempty"`
}

// TrialOf converts t to its JSON form.
func TrialOf(t admin.Trial) Trial {
	return Trial{StreamRef(t.Stream), t.Events, t.Since, t.Fired, t.Latest, t.Errors, t.Error, t.Warning, t.Active, t.Alert, t.Summary}
}

// Console converts t to the console type.
func (t Trial) Console() admin.Trial {
	return admin.Trial{
		Stream: admin.StreamRef(t.Stream), Events: t.Events, Since: t.Since, Fired: t.Fired, Latest: t.Latest, Errors: t.Errors, Error: t.Error,
		Warning: t.Warning, Active: t.Active, Alert: t.Alert, Summary: t.Summary,
	}
}

// Mistake is the JSON form of [admin.Mistake].
type Mistake struct {
	Line   int    `json:"line,omitempty"`
	Place  string `json:"place,omitempty"`
	Reason string `json:"reason"`
}

// MistakeOf converts m to its JSON form.
func MistakeOf(m admin.Mistake) Mistake { return Mistake(m) }

// Console converts m to the console type.
func (m Mistake) Console() admin.Mistake { return admin.Mistake(m) }

// Schedule is the JSON form of [admin.Schedule].
type Schedule struct {
	Space   string    `json:"space"`
	Name    string    `json:"name"`
	Text    string    `json:"text"`
	Summary string    `json:"told"`
	Streams []string  `json:"streams"`
	Next    time.Time `json:"next,omitzero"`
	Last    time.Time `json:"last,omitzero"`
	Warning string    `json:"warning,omitempty"`
}

// ScheduleOf converts s to its JSON form.
func ScheduleOf(s admin.Schedule) Schedule {
	s.Streams = nonNil(s.Streams)
	return Schedule(s)
}

// Console converts s to the console type.
func (s Schedule) Console() admin.Schedule {
	s.Streams = nilIfEmpty(s.Streams)
	return admin.Schedule(s)
}

// Notice is the JSON form of [admin.Notice].
type Notice struct {
	Number uint64    `json:"number"`
	At     time.Time `json:"at"`
	Title  string    `json:"title"`
	Text   string    `json:"text"`
	Rule   string    `json:"rule"`
}

// NoticeOf converts n to its JSON form.
func NoticeOf(n admin.Notice) Notice { return Notice(n) }

// Console converts n to the console type.
func (n Notice) Console() admin.Notice { return admin.Notice(n) }
