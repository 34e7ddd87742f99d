package admin

import (
	"context"
)

// BacklogQuery selects a rule that is about to be enabled.
type BacklogQuery struct {
	RuleRef

	// Text, if set, is a version that is about to be saved, and supplies the name. It has no
	// backlog if it leaves the rule disabled.
	Text string `json:"text,omitempty"`
}

// Backlog is the number of waiting events that pass a rule's filter.
type Backlog struct {
	RuleRef
	Events  uint64 `json:"events"`
	Partial bool   `json:"partial"` // not all events could be read, so there may be more

	// CatchUp is set if the rule should fire for these events, unless the user chooses otherwise.
	CatchUp bool `json:"catch_up,omitzero"`
}

var ruleBacklog = declare(Route{Pattern: "POST /rules/backlog", ReadOnly: true, MaxBody: maxText}, Owner.RuleBacklog)

// RuleBacklog implements [Owner].
func (c Client) RuleBacklog(ctx context.Context, q BacklogQuery) (Backlog, error) {
	return ruleBacklog.call(ctx, c, q)
}

var skipBacklog = declareCommand(Route{Pattern: "POST /rules/backlog/skip"}, Owner.SkipBacklog)

// SkipBacklog implements [Owner].
func (c Client) SkipBacklog(ctx context.Context, rule RuleRef) error {
	return skipBacklog.do(ctx, c, rule)
}
