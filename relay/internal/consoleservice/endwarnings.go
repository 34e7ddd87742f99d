package consoleservice

import (
	"context"

	"hearth/internal/admin/problem"
	"hearth/relay/console"
)

// endWarnings reports the rules whose ends keep failing, in one warning.
func (svc *Service) endWarnings(ctx context.Context) []console.Warning {
	var rules []string
	for _, end := range svc.relay.Runs.OverdueEnds(ctx) {
		rules = append(rules, end.Rule)
	}
	if len(rules) == 0 {
		return nil
	}
	return []console.Warning{problem.OfOverdueEnds(rules).Warning()}
}
