package relay

import (
	"context"

	"hearth/relay/console"
	"hearth/relay/reflex"
)

// KeptRuns is an alias of [RunRetention].
//
// Deprecated: Use RunRetention.
type KeptRuns = RunRetention

// Stopped is an alias of [ReadOnlyRelay].
//
// Deprecated: Use ReadOnlyRelay.
type Stopped = ReadOnlyRelay

// Look calls [OpenReadOnly].
//
// Deprecated: Use OpenReadOnly.
func Look(ctx context.Context, dir string) (*ReadOnlyRelay, error) { return OpenReadOnly(ctx, dir) }

// KeepRuns calls [Relay.SetRunRetention].
//
// Deprecated: Use SetRunRetention.
func (r *Relay) KeepRuns(policy RunRetention) { r.SetRunRetention(policy) }

// ShowOwner calls [Relay.SetAdminConsole].
//
// Deprecated: Use SetAdminConsole.
func (r *Relay) ShowOwner(c console.Relay) { r.SetAdminConsole(c) }

// TellHappenings calls [Relay.SetSystemEvents].
//
// Deprecated: Use SetSystemEvents.
func (r *Relay) TellHappenings(kinds []reflex.SystemEventKind) { r.SetSystemEvents(kinds) }
