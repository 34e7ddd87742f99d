package eventhttp

import (
	"net/http"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// Parameters shared by the automation operations.
var (
	ruleParameter       = Parameter{Name: "name", Path: true, Type: "", Description: "The rule name."}
	runParameter        = Parameter{Name: "run_id", Path: true, Type: "", Description: "The run ID, which equals the firing ID."}
	ruleFilterParameter = Parameter{Name: "rule", Type: "", Description: "Filter by rule name."}
	beforeParameter     = Parameter{
		Name: "before", Type: uint64(0), Description: "The pagination position, from the Link header.",
	}
	limitParameter = Parameter{
		Name: "limit", Type: 0, Max: automation.MaxRuns, Default: automation.DefaultRuns, Description: "The maximum number of results.",
	}
	versionsParameter = Parameter{
		Name: "limit", Type: 0, Max: maxVersions, Default: maxVersions, Description: "The maximum number of results.",
	}
)

var listHeaders = []Header{{Name: "Link", Description: `rel="next" links to the next page, if there may be one (RFC 8288).`}}

func ruleOperations() []Operation {
	unknown := []automation.RejectionType{automation.NotFound}
	inspectRefusals := []automation.RejectionType{automation.NotFound, automation.InvalidState}
	return []Operation{
		{
			Method: http.MethodPost, Path: "/definitions", ID: "applyDefinitions",
			Summary:     "Create or update rules and schedules",
			Description: "Applies all definitions or none. Repeating the request changes nothing. Requires the owner token.",
			Body:        []any{automation.Definitions{}},
			Answer:      Answer{Status: http.StatusOK, Description: "The outcomes.", Body: automation.Applied{}},
			Refusals:    []automation.RejectionType{automation.InvalidState, automation.TooLarge, automation.StorageFull},
		},
		{
			Method: http.MethodGet, Path: "/rules", ID: "listRules",
			Summary: "List installed rules",
			Answer:  Answer{Status: http.StatusOK, Description: "The rule definitions, sorted by name. Only the owner sees the parameters of a webhook or a program.", Body: []rules.Rule{}},
		},
		{
			Method: http.MethodGet, Path: "/rules/{name}", ID: "getRule",
			Summary:     "Get the newest version of a rule",
			Description: "Also returns archived rules.",
			Parameters:  []Parameter{ruleParameter},
			Answer:      Answer{Status: http.StatusOK, Description: "The version.", Body: automation.RuleVersion{}},
			Refusals:    unknown,
		},
		{
			Method: http.MethodGet, Path: "/rules/{name}/history", ID: "listRuleVersions",
			Summary:    "List the versions of a rule, newest first",
			Parameters: []Parameter{ruleParameter, beforeParameter, versionsParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "The versions.", Body: []automation.RuleVersion{}, Headers: listHeaders},
			Refusals:   unknown,
		},
		{
			Method: http.MethodGet, Path: "/rules/{name}/backlog", ID: "getRuleBacklog",
			Summary:    "Count the events that wait for a disabled rule",
			Parameters: []Parameter{ruleParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "The count, which is 0 for an enabled rule.", Body: automation.Backlog{}},
			Refusals:   inspectRefusals,
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/rules", ID: "listRuleStatuses",
			Summary:    "List the status of the rules that watch a stream",
			Parameters: []Parameter{streamParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "One status per rule, sorted by name.", Body: []automation.RuleStatus{}},
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/rules/{name}/explain", ID: "explain",
			Summary: "Explain how a rule evaluated an event",
			Parameters: []Parameter{
				streamParameter, ruleParameter,
				{Name: "seq", Type: uint64(0), Required: true, Description: "The position of the event."},
			},
			Answer:   Answer{Status: http.StatusOK, Description: "The evaluation stage that the event reached, and any firings.", Body: automation.Explanation{}},
			Refusals: inspectRefusals,
		},
		{
			Method: http.MethodPost, Path: "/streams/{stream_id}/rules/test", ID: "rehearse",
			Summary:     "Dry-run a rule against a stream",
			Description: "The rule need not be installed. The dry run changes nothing and starts no runs.",
			Parameters:  []Parameter{streamParameter},
			Body:        []any{automation.DryRunRequest{}},
			Answer:      Answer{Status: http.StatusOK, Description: "The result of the dry run.", Body: automation.DryRunResult{}},
			Refusals:    append(inspectRefusals, automation.TooLarge),
		},
		{
			Method: http.MethodGet, Path: "/watched-streams", ID: "listWatchedStreams",
			Summary:     "List the streams that rules watch or have watched",
			Description: "Only these streams have runs and dead letters. Both remain after a rule is archived or stops watching the stream.",
			Answer:      Answer{Status: http.StatusOK, Description: "The stream names, sorted.", Body: []string{}},
		},
		{
			Method: http.MethodGet, Path: "/schedules", ID: "listSchedules",
			Summary: "List the schedules with their next ticks",
			Answer:  Answer{Status: http.StatusOK, Description: "The schedules, sorted by name.", Body: []automation.ScheduleStatus{}},
		},
	}
}

func runOperations() []Operation {
	filters := []Parameter{
		ruleFilterParameter,
		{Name: "id", Type: "", Description: "Filter by run ID. Runs of several streams can have the same ID."},
		{Name: "scope", Type: "", Description: "Filter by scope: its scope_key, or its value if it has one field."},
		{Name: "status", Type: []string{}, Description: "Return only runs with one of these statuses."},
		{Name: "held", Type: "", Description: "Set to true for held runs only. Runs restored from a backup are held until they are retried or skipped."},
		beforeParameter, limitParameter,
	}
	return []Operation{
		{
			Method: http.MethodGet, Path: "/runs", ID: "listAllRuns",
			Summary:    "List the runs of all streams, newest first",
			Parameters: filters,
			Answer:     Answer{Status: http.StatusOK, Description: "The runs, each with its stream_id.", Body: []automation.Run{}, Headers: listHeaders},
		},
		{
			Method: http.MethodGet, Path: "/dead-letters", ID: "listAllDeadLetters",
			Summary:    "List the dead letters of all streams, newest first",
			Parameters: []Parameter{ruleFilterParameter, beforeParameter, limitParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "The dead letters, each with its stream_id.", Body: []automation.DeadLetter{}, Headers: listHeaders},
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/runs", ID: "listRuns",
			Summary:     "List the runs of a stream, newest first",
			Description: "Omits attempts and checkpoints. A page ends early at the size limit.",
			Parameters:  append([]Parameter{streamParameter}, filters...),
			Answer:      Answer{Status: http.StatusOK, Description: "The runs.", Body: []automation.Run{}, Headers: listHeaders},
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/runs/{run_id}", ID: "getRun",
			Summary: "Get a run with its attempts",
			Parameters: []Parameter{
				streamParameter, runParameter,
				{Name: "checkpoint", Type: "", Description: "Set to whole to return the full checkpoint instead of a summary."},
			},
			Answer:   Answer{Status: http.StatusOK, Description: "The run.", Body: automation.Run{}},
			Refusals: []automation.RejectionType{automation.NotFound},
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/dead-letters", ID: "listDeadLetters",
			Summary: "List dead letters, newest first",
			Description: "Dead letters are events that a rule could not evaluate and runs that failed permanently. Resolve an event with acknowledge_dead_letter, " +
				"and a run with retry_run, skip_run or cancel_run.",
			Parameters: []Parameter{streamParameter, ruleFilterParameter, beforeParameter, limitParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "The dead letters.", Body: []automation.DeadLetter{}, Headers: listHeaders},
		},
	}
}

func workOperations() []Operation {
	operations := []Operation{{
		Method: http.MethodPost, Path: "/streams/{stream_id}/claims", ID: "claim",
		Summary: "Claim a run",
		Description: "Leases a run of a rule whose action is worker. Each report renews the lease; if it expires, a new attempt starts. " +
			"With wait, the request blocks until a run is available.",
		Parameters: []Parameter{streamParameter},
		Body:       []any{automation.Claim{}},
		Answer:     Answer{Status: http.StatusOK, Description: "The run and its inputs.", Body: automation.Work{}},
		Nothing:    "No run became available within the wait.",
		Refusals:   []automation.RejectionType{automation.InvalidState, automation.TooLarge, automation.StorageFull},
	}}
	for _, o := range []Operation{
		{
			Path: "heartbeat", ID: "heartbeat", Body: []any{automation.Heartbeat{}},
			Summary: "Renew the lease of a run",
		},
		{
			Path: "checkpoint", ID: "checkpoint", Body: []any{automation.Checkpoint{}},
			Summary:     "Save the progress of a run",
			Description: "The checkpoint is on disk when the response arrives. Later attempts receive it and can resume from it.",
		},
		{
			Path: "complete", ID: "complete", Body: []any{automation.Completion{}},
			Summary: "Complete a run",
		},
		{
			Path: "fail", ID: "fail", Body: []any{automation.Breakdown{}},
			Summary:     "Report a failed attempt",
			Description: "The run is retried according to its rule, unless the failure is permanent.",
		},
	} {
		o.Method, o.Path = http.MethodPost, "/streams/{stream_id}/runs/{run_id}/"+o.Path
		o.Parameters = []Parameter{streamParameter, runParameter}
		o.Answer = Answer{Status: http.StatusOK, Description: "When the lease expires.", Body: Lease{}}
		o.Refusals = []automation.RejectionType{automation.NotFound, automation.InvalidState, automation.TooLarge, automation.StorageFull}
		operations = append(operations, o)
	}
	return operations
}
