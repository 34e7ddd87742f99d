package admin

import (
	"context"
	"strings"
)

// MaxPage is the largest page that a running relay returns. A page of streams is then about 300 kB.
const MaxPage = 1000

const entryNotFound = "stream or entry not found"

// splitList is the inverse of [strings.Join] for a list in a query.
func splitList[S ~string](text, separator string) (list []S) {
	if text == "" {
		return nil
	}
	for element := range strings.SplitSeq(text, separator) {
		list = append(list, S(element))
	}
	return list
}

var getOverview = declareQuery(Route{Pattern: "GET /overview"}, func(owner Owner, ctx context.Context) (OverviewJSON, error) {
	o, err := owner.Overview(ctx)
	return o.JSON(), err
})

// Overview implements [Owner].
func (c Client) Overview(ctx context.Context) (Overview, error) {
	j, err := getOverview.call(ctx, c, none{})
	return j.Overview, err
}

var getActivity = declareQuery(Route{Pattern: "GET /activity"}, Owner.Activity)

// Activity implements [Owner].
func (c Client) Activity(ctx context.Context) (Activity, error) {
	return getActivity.call(ctx, c, none{})
}

var getBackups = declareQuery(Route{Pattern: "GET /backups"}, Owner.Backups)

// Backups implements [Owner].
func (c Client) Backups(ctx context.Context) (Backups, error) {
	return getBackups.call(ctx, c, none{})
}

var getStream = declare(Route{Pattern: "GET /stream", Params: "space name", NotFound: entryNotFound}, Owner.Stream)

// Stream implements [Owner].
func (c Client) Stream(ctx context.Context, ref StreamRef) (Stream, error) {
	return getStream.call(ctx, c, ref)
}

type streamPage struct {
	StreamRef
	Before uint64 `json:"before,string,omitzero"`
	Limit  int    `json:"limit,string"`
}

var listEntries = declare(
	Route{Pattern: "GET /entries", Params: "space name before limit", NotFound: entryNotFound},
	func(o Owner, ctx context.Context, r streamPage) ([]Entry, error) {
		return o.Entries(ctx, r.StreamRef, r.Before, r.Limit)
	},
)

// Entries implements [Owner]. It returns at most [MaxPage] items.
func (c Client) Entries(ctx context.Context, ref StreamRef, before uint64, limit int) ([]Entry, error) {
	return listEntries.call(ctx, c, streamPage{StreamRef: ref, Before: before, Limit: min(limit, MaxPage)})
}

var listEpochs = declare(
	Route{Pattern: "GET /epochs", Params: "space name limit", NotFound: entryNotFound},
	func(o Owner, ctx context.Context, r streamPage) ([]EpochStart, error) {
		return o.Epochs(ctx, r.StreamRef, r.Limit)
	},
)

// Epochs implements [Owner]. It returns at most [MaxPage] items.
func (c Client) Epochs(ctx context.Context, ref StreamRef, limit int) ([]EpochStart, error) {
	return listEpochs.call(ctx, c, streamPage{StreamRef: ref, Limit: min(limit, MaxPage)})
}

type cursorRequest struct {
	StreamRef
	Cursor string `json:"cursor"`
}

var checkCursor = declare(
	Route{Pattern: "GET /check", Params: "space name cursor", NotFound: entryNotFound},
	func(o Owner, ctx context.Context, r cursorRequest) (Verdict, error) {
		return o.Check(ctx, r.StreamRef, r.Cursor)
	},
)

// Check implements [Owner].
func (c Client) Check(ctx context.Context, ref StreamRef, cursor string) (Verdict, error) {
	return checkCursor.call(ctx, c, cursorRequest{StreamRef: ref, Cursor: cursor})
}

// typeSeparator joins event types in a query. Types contain no control characters.
const typeSeparator = "\n"

type eventsRequest struct {
	streamPage
	Scan  int    `json:"scan,string"`
	Types string `json:"types"`
	Actor string `json:"actor"`
	Text  string `json:"text"`
}

var listEvents = declare(
	Route{Pattern: "GET /events", Params: "space name before limit scan types actor text", AllowZeroLimit: true, NotFound: entryNotFound},
	func(o Owner, ctx context.Context, r eventsRequest) (EventList, error) {
		types := splitList[string](r.Types, typeSeparator)
		return o.Events(ctx, r.StreamRef, EventQuery{Before: r.Before, Limit: r.Limit, Scan: r.Scan, Types: types, Actor: r.Actor, Text: r.Text})
	},
)

// Events implements [Owner]. It returns at most [MaxPage] items.
func (c Client) Events(ctx context.Context, ref StreamRef, q EventQuery) (EventList, error) {
	if q.Scan <= 0 {
		q.Scan = MaxScan
	}
	return listEvents.call(ctx, c, eventsRequest{
		StreamRef: ref, Before: q.Before, Limit: min(q.Limit, MaxPage),
		Scan: min(q.Scan, MaxScan), Types: strings.Join(q.Types, typeSeparator), Actor: q.Actor, Text: q.Text,
	})
}

type chainRequest struct {
	StreamRef
	Position uint64 `json:"position,string"`
	Scan     int    `json:"scan,string"`
}

var getChain = declare(
	Route{Pattern: "GET /chain", Params: "space name position scan", NotFound: entryNotFound},
	func(o Owner, ctx context.Context, r chainRequest) (Chain, error) {
		return o.Chain(ctx, r.StreamRef, r.Position, r.Scan)
	},
)

// Chain implements [Owner].
func (c Client) Chain(ctx context.Context, ref StreamRef, position uint64, scan int) (Chain, error) {
	return getChain.call(ctx, c, chainRequest{StreamRef: ref, Position: position, Scan: min(max(scan, 1), MaxScan)})
}
