package adminservice

import (
	"context"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// endWarnings reports the rules whose ends keep failing, in one warning.
func (svc *Service) endWarnings(ctx context.Context) []admin.Warning {
	var rules []string
	for _, end := range svc.relay.Runs.OverdueEnds(ctx) {
		rules = append(rules, end.Rule)
	}
	if len(rules) == 0 {
		return nil
	}
	return []admin.Warning{problem.OfOverdueEnds(rules).Warning()}
}
