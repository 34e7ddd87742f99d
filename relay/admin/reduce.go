package admin

import (
	"context"

	"hearth/internal/series"
)

// Reducer counts, groups and charts the matches of a scan without sending them. Package browse
// merges its results.
type Reducer interface {
	// Reduce examines a bounded part from the start of the query's range, and reports where it stopped.
	// It fails if an entry or a point of the result does not fit the hash chain. It returns
	// ErrNotFound for a missing stream.
	Reduce(ctx context.Context, q ReduceQuery) (Reduction, error)
}

// GroupKey identifies a value of the grouped field. It is 0 for the matches without a value, and
// for all matches if no field is grouped.
type GroupKey uint64

// ReduceQuery says what a [Reduction] holds. Groups and lines cover only user data: the readable
// matches, without the relay's own events unless the scan names their type.
type ReduceQuery struct {
	Scan ScanQuery `json:"scan"` // Backward and Limit are ignored

	List     bool `json:"list,omitempty"`      // asks for Reduction.Listed
	UserData bool `json:"user_data,omitempty"` // the list covers only user data too
	Rows     int  `json:"rows,omitempty"`      // limits Reduction.Rows; at most 1,000

	GroupBy    string     `json:"group_by,omitempty"`    // a field, named as in a search
	WholeGroup bool       `json:"whole_group,omitempty"` // GroupBy is only a whole path
	Known      []GroupKey `json:"known,omitempty"`       // the groups that need no row

	// Chart is the whole path of a field. Lines names up to eight groups to draw. If it names fewer,
	// the first other groups with a value get the remaining lines.
	Chart   string                     `json:"chart,omitempty"`
	Lines   map[GroupKey]series.Widths `json:"lines,omitempty"`
	Samples int                        `json:"samples,omitempty"`  // limits Reduction.Samples; at most 1,000
	NoLines bool                       `json:"no_lines,omitempty"` // the field gets only its numbers

	Calendar    *series.Calendar `json:"calendar,omitempty"`     // divides each Timeline into periods
	Changes     string           `json:"changes,omitempty"`      // a field; asks for Reduction.Changes, and lists only those
	LastReports bool             `json:"last_reports,omitempty"` // Reduction.Changes has each group's last report instead

	// ShortNames lists those of GroupBy, Chart and Changes that are named as in a search, and can be ambiguous.
	ShortNames []string `json:"short_names,omitempty"`
}

// Reduction is the outcome of one call of Reduce.
type Reduction struct {
	Identity string `json:"identity"` // of the stream
	Head     uint64 `json:"head"`
	Last     uint64 `json:"last"` // the last position examined; 0 if the range is empty

	Listed []byte      `json:"listed,omitempty"` // bit i%8 of byte i/8 marks a match at Scan.After+1+i
	Rows   []ScanMatch `json:"rows,omitempty"`   // the last listed matches that fit, in order

	Groups  map[GroupKey]ReducedGroup `json:"groups,omitempty"`
	Lines   map[GroupKey]ReducedLine  `json:"lines,omitempty"`
	Samples []ScanMatch               `json:"samples,omitempty"` // the entries of some points

	Changes []ReducedChange `json:"changes,omitempty"` // in order

	Skipped   Omitted    `json:"skipped,omitzero"` // the values that a chart cannot draw
	Invalid   Omitted    `json:"invalid,omitzero"` // the entries that lack the charted field because they are invalid JSON
	Ambiguity *Ambiguity `json:"ambiguity,omitempty"`
}

// Omitted counts matches that the numbers leave out.
type Omitted struct {
	Count  uint64 `json:"count"`
	Newest uint64 `json:"newest"` // a position
}

// Ambiguity holds two fields that one short name fits equally well.
type Ambiguity struct {
	Name  string    `json:"name"`
	Paths [2]string `json:"paths"`
}

// ValueSource says where a value comes from, if that can vary within a group.
type ValueSource struct {
	Type GroupKey `json:"type,omitempty"` // not 0 if no field is grouped
	Path string   `json:"path,omitempty"` // set for a short name
}

// ValueReport is a value of the charted field, or a gap, which is null or a word for "offline".
type ValueReport struct {
	ValueSource
	Position uint64          `json:"position"`
	At       int64           `json:"at"` // Unix microseconds
	Value    float64         `json:"value,omitempty"`
	States   series.StateSet `json:"states,omitempty"` // 0 for a number
	Gap      bool            `json:"gap,omitempty"`
}

// Numbers describes the values of the charted field in one period. Without that field, each match counts as 0.
type Numbers struct {
	Reports series.Stats `json:"reports,omitzero"`
	Lasting series.Stats `json:"lasting,omitzero"` // has each value once for each microsecond that it lasts
	Skipped uint64       `json:"skipped,omitempty"`

	Newest  uint64  `json:"newest"`            // the last position that counts in any way
	Charted uint64  `json:"charted,omitempty"` // the last position that counts in Reports
	Value   float64 `json:"value,omitempty"`   // at that position

	States    series.StateSet `json:"states,omitempty"`
	HasNumber bool            `json:"has_number,omitempty"` // some value is not a state
	Timeless  bool            `json:"timeless,omitempty"`   // Lasting has no meaning

	ValueSource        // of the first value
	OtherPath   string `json:"other_path,omitempty"`
}

// Timeline holds the numbers of a group. Its Lasting covers the time between the first and the last report.
type Timeline struct {
	First   ValueReport        `json:"first,omitzero"`
	Last    ValueReport        `json:"last,omitzero"`
	Periods map[int64]*Numbers `json:"periods,omitempty"` // by their start in Unix seconds; 0 without a calendar
	Gaps    series.Part        `json:"gaps,omitzero"`     // for a line: the gaps that may end a value
}

// ReducedChange is a group's first report in a scan, or a report with another value than the previous report.
type ReducedChange struct {
	Position uint64   `json:"position"`
	At       int64    `json:"at"`             // Unix microseconds
	Group    GroupKey `json:"group"`          // of the type, if no field is grouped
	Value    uint64   `json:"value"`          // a hash
	Path     string   `json:"path,omitempty"` // set for a short name
}

// ReducedGroup counts the matches that have one value.
type ReducedGroup struct {
	Count    uint64     `json:"count"`
	Charted  uint64     `json:"charted,omitempty"` // the newest position with a value for the chart
	Row      *ScanMatch `json:"row,omitempty"`     // the newest match, if a field is grouped and the group is not known
	Timeline Timeline   `json:"timeline,omitzero"`
}

// ReducedLine holds the values of a group.
type ReducedLine struct {
	series.Part
	States series.StateSet `json:"states,omitempty"` // the words that occur
}

// The body has room for 10,000 known groups.
var reduce = declare(Route{Pattern: "POST /reduce", ReadOnly: true, NotFound: "stream not found", MaxBody: 512 << 10}, Owner.Reduce)

// Reduce implements [Owner].
func (c Client) Reduce(ctx context.Context, q ReduceQuery) (Reduction, error) {
	return reduce.call(ctx, c, q)
}
