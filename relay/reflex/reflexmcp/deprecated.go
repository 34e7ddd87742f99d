package reflexmcp

// Instructions is the first release's introduction for models.
//
// Deprecated: Use ServerInstructions.
const Instructions = "Hearth is a relay at somebody's home. Programs and devices publish events into streams, named like \"kitchen\"; " +
	"rules look at these and set off runs: notifications, webhooks, events, programs. Positions in a stream are called seq and rise from 1 on. " +
	"To find out what happened, use read_events with last. To see why something was or was not done, use list_runs, get_run and explain_event; " +
	"what waits for somebody is in list_dead_letters. Rules and schedules are the owner's: change them only when he asks for it, and try a rule by test_rule before."
