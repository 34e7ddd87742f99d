package adminservice

import (
	"context"

	"hearth/relay/admin/problem"
)

// endProblems reports the rules whose ends keep failing, in one problem.
func (svc *Service) endProblems(ctx context.Context) problem.List {
	var rules []problem.Rule
	for _, end := range svc.relay.Runs.OverdueEnds(ctx) {
		rules = append(rules, problem.Rule{Space: end.Space, Name: end.Rule})
	}
	if len(rules) == 0 {
		return nil
	}
	return problem.List{problem.OfOverdueEnds(rules)}
}
