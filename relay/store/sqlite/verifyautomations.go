package sqlite

import (
	"context"
	"fmt"
)

// automationInvariants span several rows, so triggers cannot enforce them. Each query
// selects the name of one violating item.
var automationInvariants = []struct {
	query   string
	message string // format string for that name
}{
	{`SELECT name FROM rule WHERE NOT EXISTS (SELECT 1 FROM version WHERE rule = rule.key) LIMIT 1`, "Rule %q has no version."},
	{
		`SELECT name FROM rule WHERE (SELECT count(*) <> max(version) FROM version WHERE rule = rule.key) LIMIT 1`,
		"Rule %q is missing a version.",
	},
	{
		`SELECT s.name FROM stream s JOIN evaluation e ON e.stream = s.key WHERE e.cursor > s.head LIMIT 1`,
		"The evaluation cursor of stream %q is past its head.",
	},
	{
		`SELECT r.name FROM progress p JOIN rule r ON r.key = p.rule WHERE p.cursor > (SELECT head FROM stream WHERE key = p.stream) LIMIT 1`,
		"The cursor of rule %q is past the head of its stream.",
	},
	{
		`SELECT r.name FROM progress p JOIN rule r ON r.key = p.rule
			WHERE p.scopes <> (SELECT count(*) FROM scope WHERE stream = p.stream AND rule = p.rule) LIMIT 1`,
		"Rule %q has a wrong scope count.",
	},
	{
		`SELECT f.id FROM firing f INDEXED BY firing_unfinished WHERE f.status < 3 AND f.status <> 1
			AND (f.due IS NOT NULL) <> (f.held = 0 AND (f.ordered = 0 OR NOT EXISTS (
				SELECT 1 FROM firing o INDEXED BY firing_in_line WHERE o.stream = f.stream AND o.rule = f.rule AND o.scope_key = f.scope_key
				AND o.ordered = 1 AND (o.status < 3 OR o.status = 3 AND o.blocks = 1) AND (o.held = 0 OR o.blocks = 1 OR o.status = 1)
				AND ((o.seq, o.number) < (f.seq, f.number) OR o.status = 1)))) LIMIT 1`,
		"Run %q is scheduled out of order.",
	},
	{
		`SELECT f.id FROM firing f INDEXED BY firing_with_status WHERE f.status <> 4 AND f.status = 3
			AND NOT EXISTS (SELECT 1 FROM letter WHERE run = f.id AND stream = f.stream) LIMIT 1`,
		"Run %q is dead-lettered but has no dead letter.",
	},
	{
		`SELECT l.run FROM letter l WHERE l.run IS NOT NULL
			AND NOT EXISTS (SELECT 1 FROM firing WHERE stream = l.stream AND id = l.run AND status = 3) LIMIT 1`,
		"Run %q has a dead letter but is not dead-lettered.",
	},
}

// checkAutomations checks the invariants of rules and runs.
func (v *verification) checkAutomations(ctx context.Context) error {
	for _, invariant := range automationInvariants {
		err := v.read(ctx, func(conn *connection) error {
			if !conn.hasVersion(automationsVersion) {
				return nil
			}
			defer conn.SetInterrupt(conn.SetInterrupt(ctx.Done()))
			_, err := bind(conn.Prep(invariant.query)).one(func(c *columns) { v.addFault(fmt.Sprintf(invariant.message, c.text())) })
			return err
		})
		if err := v.handleError(ctx, err); err != nil {
			return err
		}
		if err := v.throttle(ctx); err != nil {
			return err
		}
	}
	return nil
}
