package admin

import (
	"cmp"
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

	GroupBy string     `json:"group_by,omitempty"` // a field, named as in a search
	Known   []GroupKey `json:"known,omitempty"`    // the groups that need no row

	// Chart is the whole path of a field. Lines names up to eight groups to draw. If it names fewer,
	// the first other groups with a value get the remaining lines.
	Chart   string                     `json:"chart,omitempty"`
	Lines   map[GroupKey]series.Widths `json:"lines,omitempty"`
	Samples int                        `json:"samples,omitempty"`  // limits Reduction.Samples; at most 1,000
	NoLines bool                       `json:"no_lines,omitempty"` // the field gets only its numbers

	Calendar   *series.Calendar `json:"calendar,omitempty"`    // asks for Reduction.Periods
	Changes    string           `json:"changes,omitempty"`     // a field; asks for Reduction.Changes, and lists only those
	ShortNames bool             `json:"short_names,omitempty"` // Chart and Changes may be named as in a search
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

	Periods []ReducedPeriod `json:"periods,omitempty"`
	Changes []ReducedChange `json:"changes,omitempty"` // in order
	Paths   ReducedPaths    `json:"paths,omitzero"`
}

// ReducedPaths holds the first paths that a short name has fitted; see [ReduceQuery.ShortNames].
type ReducedPaths struct {
	Number string    `json:"number,omitempty"` // it held a number
	State  string    `json:"state,omitempty"`  // it held a word such as on or off
	Rivals [2]string `json:"rivals,omitzero"`  // both are in one entry, and no path of that entry is exactly the name
}

// Merge keeps the paths of p, and takes the missing paths from other.
func (p *ReducedPaths) Merge(other ReducedPaths) {
	p.Number = cmp.Or(p.Number, other.Number)
	p.State = cmp.Or(p.State, other.State)
	p.Rivals = cmp.Or(p.Rivals, other.Rivals)
}

// ReducedPeriod holds consecutive values of a group within one period. Without a charted field, each match counts as 0.
type ReducedPeriod struct {
	Group  GroupKey     `json:"group,omitempty"`
	Start  int64        `json:"start"`  // Unix seconds
	Newest uint64       `json:"newest"` // a position
	Stats  series.Stats `json:"stats"`
}

// ReducedChange is a group's first report in a scan, or a report with another value than the previous report.
type ReducedChange struct {
	Position uint64   `json:"position"`
	At       int64    `json:"at"`    // Unix microseconds
	Group    GroupKey `json:"group"` // of the type, if no field is grouped
	Value    uint64   `json:"value"` // a hash
}

// ReducedGroup counts the matches that have one value.
type ReducedGroup struct {
	Count   uint64       `json:"count"`
	Charted uint64       `json:"charted,omitempty"` // the newest position with a value for the chart
	Row     *ScanMatch   `json:"row,omitempty"`     // the newest match, if a field is grouped and the group is not known
	Stats   series.Stats `json:"stats,omitzero"`    // of the values for the chart
}

// ReducedLine holds the values of a group.
type ReducedLine struct {
	series.Part
	States uint8 `json:"states,omitempty"` // the words that occur: 1 for false/true, 2 for off/on, 4 for closed/open
}

// The body has room for 10,000 known groups.
var reduce = declare(Route{Pattern: "POST /reduce", ReadOnly: true, NotFound: "stream not found", MaxBody: 512 << 10}, Owner.Reduce)

// Reduce implements [Owner].
func (c Client) Reduce(ctx context.Context, q ReduceQuery) (Reduction, error) {
	return reduce.call(ctx, c, q)
}
