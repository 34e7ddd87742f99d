package adminservice

import (
	"context"
	"slices"

	"hearth/relay/admin/problem"
	"hearth/relay/maintenance"
)

// holdProblems reports an active hold, also before it has held a run, unless it affects no rule.
func (sv StoreView) holdProblems(ctx context.Context) problem.List {
	list := problem.OfHold(sv.hold.AwaitsTakeover(), sv.hold.RunningOriginal())
	if len(list) == 0 || !sv.callsDevices(ctx) {
		return nil
	}
	return list
}

// holdAwaitsTakeover reports whether the hold of a restore affects a rule.
func (sv StoreView) holdAwaitsTakeover(ctx context.Context) bool {
	return sv.hold.AwaitsTakeover() && sv.callsDevices(ctx)
}

// callsDevices reports whether an installed rule calls a device. If in doubt, it reports true.
func (sv StoreView) callsDevices(ctx context.Context) bool {
	list, _, err := sv.store.Rules(ctx, "")
	return err != nil || slices.ContainsFunc(list, maintenance.CallsDevice)
}
