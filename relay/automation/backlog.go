package automation

import "context"

// Backlog counts the events that wait for a disabled rule.
type Backlog struct {
	Events  uint64 `json:"events"`  // the number of waiting events that pass the rule's filter, in all its streams
	Partial bool   `json:"partial"` // whether a scan limit or damage ended the count, so that there may be more
}

// Backlog counts the events that can fire a disabled rule once it is enabled. If next is not nil,
// it is the JSON of the version that is about to be saved. An enabled or archived rule has no backlog,
// and neither has a rule that next leaves disabled.
func (s *Service) Backlog(ctx context.Context, c Caller, rule string, next []byte) (Backlog, error) {
	return s.automations.Inspector.Backlog(ctx, c, rule, next)
}
