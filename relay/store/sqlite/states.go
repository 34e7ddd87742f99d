package sqlite

import (
	"context"

	"hearth/relay/store"
)

// isPage selects the rows of the table scope that are pages; see [store.PageKey].
const isPage = "scope GLOB '" + store.PagePrefix + "*'"

// EachState calls visit for the states of a rule in a stream, by scope key, until it returns false.
// visit must not use the store.
func (r *Reader) EachState(ctx context.Context, ref store.Ref, rule string, visit func(store.ScopeState) bool) error {
	return r.readStreamAutomations(ctx, "listing scope states", ref, rule, func(conn *connection, stream, key int64) error {
		return bind(conn.Prep("SELECT scope, deadline, state FROM scope WHERE stream = ? AND rule = ? AND NOT " + isPage + " ORDER BY scope")).
			int(stream).int(key).each(func(c *columns) bool { return visit(scanState(c)) })
	})
}
