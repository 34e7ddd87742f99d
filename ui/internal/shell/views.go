package shell

import (
	"context"
	"time"

	"hearth/internal/series"
	"hearth/relay/admin"
)

const viewsName = "views.json"

// Views says where the user left the window, and how each unencrypted stream is shown.
type Views struct {
	Screen  string       `json:"screen,omitempty"` // a title
	Stream  StreamID     `json:"stream,omitzero"`  // the selected stream
	Streams []StreamView `json:"streams,omitempty"`

	// The places of the dividers; 0 for the default.
	LogShare   float32 `json:"log_share,omitzero"`   // of the width, beside the list of streams
	EntryShare float32 `json:"entry_share,omitzero"` // of the height, below the rows
	ChartShare float32 `json:"chart_share,omitzero"` // of the log's height

	ListFolded bool `json:"list_folded,omitempty"` // the log also has the room of the list of streams
}

// StreamID distinguishes a stream from its copy in another space, and from a later stream of its name.
// It has the stream's identity, so a view that is stored under it survives a restore.
type StreamID struct {
	Space    string `json:"space"`
	Name     string `json:"name"`
	Identity string `json:"identity"`
}

// IDOf returns the ID of a stream.
func IDOf(s admin.Stream) StreamID {
	return StreamID{Space: s.Space, Name: s.Name, Identity: s.Identity}
}

// StreamView holds the user's choices for the log of a stream. Fields are named by their whole path.
type StreamView struct {
	StreamID

	Search          string     `json:"search,omitempty"`
	Types           []string   `json:"types,omitempty"`
	Writer          string     `json:"writer,omitempty"` // a admin.Actor.Participant value
	HideRelayEvents bool       `json:"hide_relay_events,omitempty"`
	Period          ViewPeriod `json:"period,omitzero"`

	Chart       string      `json:"chart,omitempty"`
	OnlyChanges bool        `json:"only_changes,omitempty"` // of the charted field
	Columns     []string    `json:"columns,omitempty"`
	Hidden      []string    `json:"hidden,omitempty"` // "position", "type", "content", "chart" or "numbers"
	Group       string      `json:"group,omitempty"`
	Per         series.Unit `json:"per,omitempty"` // replaces Group
	Sort        GroupOrder  `json:"sort,omitzero"`
	Back        Grouping    `json:"back,omitzero"` // the groups from which the user came

	ChartLines
}

// ChartLines says which groups a chart draws. Each of its eight places has one color. A scan collects
// the points of only those groups, so ticking another group can cost a scan.
type ChartLines struct {
	Lines     []admin.GroupKey       `json:"lines,omitempty"`    // the group in each used place
	Unticked  []admin.GroupKey       `json:"unticked,omitempty"` // never drawn, even if they are in Lines
	Borrowers map[admin.GroupKey]int `json:"-"`                  // the places that other groups have borrowed
}

// ViewPeriod is a period by its name, its times or its positions.
type ViewPeriod struct {
	Name  string    `json:"name,omitempty"` // as in the menu
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"`
	First uint64    `json:"first,omitzero"`
	Last  uint64    `json:"last,omitzero"`
}

// GroupOrder is the order of groups.
type GroupOrder struct {
	// Column is "value", "matches", "time", "content", "count", "min", "max", "mean", or a field after a dot. It is empty for no choice.
	Column     string `json:"column,omitempty"`
	Descending bool   `json:"descending,omitempty"`
}

// Grouping is a group field with its search, or a unit of time with its search and period.
type Grouping struct {
	Group  string      `json:"group"`
	Search string      `json:"search,omitempty"`
	Per    series.Unit `json:"per,omitempty"`
	Period ViewPeriod  `json:"period,omitzero"`
}

// SaveViews writes State.Views in the background, if they have changed. After a failure, the next
// call tries again. Only the first of consecutive failures is logged, because each typed key saves.
func (e *Env) SaveViews() {
	s := e.State
	write := s.viewsFile.snapshot(s.Views)
	e.RunAsync(func(context.Context) (func(), error) {
		return func() { s.viewsFailed = false }, write()
	}, func(err error) {
		if !s.viewsFailed {
			LogSaveError(err)
		}
		s.viewsFailed = true
	})
}
