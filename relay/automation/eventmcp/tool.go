package eventmcp

import (
	_ "embed"
	"encoding/json"
	"reflect"
	"sync"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"hearth/relay/automation"
)

// tool is the definition and implementation of an MCP tool.
type tool struct {
	name        string
	title       string // for users
	description string // for models
	effect      effect
	openWorld   bool  // installs, starts or unblocks actions, which can reach other hosts
	editsRules  bool  // changes rules or schedules
	input       []any // the arguments are the union of these structs' fields
	output      any   // a value of the result type
	serve       func(*toolRequest) (json.RawMessage, error)
}

// effect holds a tool's MCP annotations.
type effect struct {
	readOnly    bool
	destructive bool // may modify or delete existing state
	idempotent  bool
}

// describe returns the tool's entry for tools/list.
func (t *tool) describe() *mcp.Tool {
	return &mcp.Tool{
		Name: t.name, Title: t.title, Description: t.description,
		InputSchema: schemas()[t.name].Input, OutputSchema: schemas()[t.name].Output,
		Annotations: &mcp.ToolAnnotations{
			Title: t.title, ReadOnlyHint: t.effect.readOnly, DestructiveHint: &t.effect.destructive, IdempotentHint: t.effect.idempotent, OpenWorldHint: new(t.openWorld),
		},
	}
}

// Catalog returns the tools and the resource template that every relay offers. Unless editRules
// is set, it omits the tools that change rules and schedules. The caller must not modify them.
func Catalog(editRules bool) ([]*mcp.Tool, *mcp.ResourceTemplate) {
	var list []*mcp.Tool
	for i := range tools {
		if editRules || !tools[i].editsRules {
			list = append(list, tools[i].describe())
		}
	}
	return list, runTemplate
}

// Schemas holds a tool's input and output JSON Schemas.
type Schemas struct {
	Input  json.RawMessage `json:"input"`
	Output json.RawMessage `json:"output"`
}

// SchemasFile is the file that maps tool names to Schemas.
// hearth/relay/automation/schemas/generate creates it from the Go types.
const SchemasFile = "tools.json"

//go:embed tools.json
var schemaFile []byte

var schemas = sync.OnceValue(func() (all map[string]Schemas) {
	if err := json.Unmarshal(schemaFile, &all); err != nil {
		panic("invalid embedded tool schemas: " + err.Error())
	}
	return all
})

// Types lists the Go types from which a tool's schemas are generated.
type Types struct {
	Tool   string
	Input  []reflect.Type // the arguments are the union of these structs' fields
	Output reflect.Type
}

// ToolTypes lists the types of all tools.
func ToolTypes() []Types {
	list := make([]Types, len(tools))
	for i, t := range tools {
		list[i] = Types{Tool: t.name, Output: reflect.TypeOf(t.output)}
		for _, in := range t.input {
			list[i].Input = append(list[i].Input, reflect.TypeOf(in))
		}
	}
	return list
}

var (
	readOnly          = effect{readOnly: true, idempotent: true}
	additive          = effect{}
	idempotent        = effect{idempotent: true}
	destructive       = effect{destructive: true, idempotent: true}
	destructiveRepeat = effect{destructive: true}
)

// tools lists the tools of reflexr.v1 and Hearth's extensions (docs/apps/mcp.md, "Tools").
var tools = []tool{
	{
		name: "publish_event", title: "Publish an event", effect: additive, openWorld: true,
		description: "Append an event to a stream, where subscribers and rules receive it. An event is a JSON object with a type, " +
			`such as {"type":"door.opened","door":"front"}. Set id to make retries safe: each id is published once.`,
		input: []any{Command{}, automation.PublishCommand{}}, output: automation.Published{}, serve: commandTool("publish"),
	},
	{
		name: "list_streams", title: "List streams", effect: readOnly,
		description: "List the event streams, whose names the other tools take as stream_id. Requires the owner token.",
		input:       []any{Names{}}, output: Streams{}, serve: readTool(listStreams),
	},
	{
		name: "read_events", title: "Read events", effect: readOnly,
		description: "Read a page of events, oldest first. Each event has a position, seq. Use last for the most recent events and types to filter. " +
			"Rules and runs also record their activity as events, such as rule_fired, run_succeeded and run_dead_lettered.",
		input: []any{ReadEvents{}}, output: Events{}, serve: readTool(readEvents),
	},
	{
		name: "list_rules", title: "List rules", effect: readOnly,
		description: "List the installed rules with their definitions and versions. A rule starts an action when matching events occur. " +
			"The parameters of webhooks and programs are hidden unless you may change rules.",
		input: []any{ListRules{}}, output: Rules{}, serve: readTool(listRules),
	},
	{
		name: "rule_status", title: "Get rule status", effect: readOnly,
		description: "Get the status of the rules that watch a stream: whether they are enabled, their lag in events, when they last fired, " +
			"and their numbers of waiting runs and dead letters.",
		input: []any{StatusOfRules{}}, output: RuleStatuses{}, serve: readTool(ruleStatus),
	},
	{
		name: "explain_event", title: "Explain an event", effect: readOnly,
		description: "Explain why a rule did or did not fire for an event. Returns the evaluation stage that the event reached and the reason it stopped.",
		input:       []any{ExplainEvent{}}, output: automation.Explanation{}, serve: readTool(explainEvent),
	},
	{
		name: "test_rule", title: "Test a rule", effect: readOnly,
		description: "Dry-run a rule before installing, updating or proposing it. Returns how often and when it would have fired in a stream.\n\n" + ruleSyntax,
		input:       []any{TestRule{}}, output: automation.DryRunResult{}, serve: readTool(testRule),
	},
	{
		name: "install_rule", title: "Install a rule", effect: idempotent, openWorld: true, editsRules: true,
		description: "Install a new rule. Requires the owner token. Check the rule first with test_rule, which describes the syntax.",
		input:       []any{Command{}, automation.InstallRule{}}, output: automation.RuleVersionOutcome{}, serve: commandTool("install_rule"),
	},
	{
		name: "update_rule", title: "Update a rule", effect: destructive, openWorld: true, editsRules: true,
		description: "Replace a rule with a new version. Send the full definition, as list_rules returns it. Requires the owner token. " +
			`Set "enabled" to false to disable the rule. Changing the condition resets the rule's state; it then evaluates only new events.`,
		input: []any{Command{}, automation.UpdateRule{}}, output: automation.RuleVersionOutcome{}, serve: commandTool("update_rule"),
	},
	{
		name: "archive_rule", title: "Archive a rule", effect: destructive, editsRules: true,
		description: "Archive a rule and cancel its unfinished runs. Requires the owner token.",
		input:       []any{Command{}, automation.ArchiveRule{}}, output: automation.RuleVersionOutcome{}, serve: commandTool("archive_rule"),
	},
	{
		name: "replay_rule", title: "Replay a rule", effect: destructiveRepeat, openWorld: true,
		description: "Evaluate the events after a position again. Mode rebuild only recomputes the rule's state. " +
			"Mode refire also fires the rule, which repeats its actions.",
		input: []any{Command{}, automation.ReplayRule{}}, output: automation.RuleOutcome{}, serve: commandTool("replay_rule"),
	},
	{
		name: "list_runs", title: "List runs", effect: readOnly,
		description: "List the runs in a stream, newest first. A run is one execution of a rule's action and may take several attempts.",
		input:       []any{ListRuns{}}, output: Runs{}, serve: readTool(listRuns),
	},
	{
		name: "get_run", title: "Get a run", effect: readOnly,
		description: "Get a run with its attempts, errors and progress.",
		input:       []any{GetRun{}}, output: automation.Run{}, serve: readTool(getRun),
	},
	{
		name: "retry_run", title: "Retry a run", effect: destructiveRepeat, openWorld: true,
		description: "Retry a run now, unless it has succeeded. A running attempt is stopped.",
		input:       []any{Command{}, automation.RetryRun{}}, output: automation.RunOutcome{}, serve: commandTool("retry_run"),
	},
	{
		name: "skip_run", title: "Skip a run", effect: destructive, openWorld: true,
		description: "Skip a waiting or dead-lettered run, so that later runs can proceed.",
		input:       []any{Command{}, automation.SkipRun{}}, output: automation.RunOutcome{}, serve: commandTool("skip_run"),
	},
	{
		name: "cancel_run", title: "Cancel a run", effect: destructive, openWorld: true,
		description: "Cancel a run, even if it is running.",
		input:       []any{Command{}, automation.CancelRun{}}, output: automation.RunOutcome{}, serve: commandTool("cancel_run"),
	},
	{
		name: "list_dead_letters", title: "List dead letters", effect: readOnly,
		description: "List the failures in a stream that need attention. Resolve failed runs with retry_run, skip_run or cancel_run. " +
			"Resolve events that a rule could not evaluate with acknowledge_dead_letter.",
		input: []any{ListDeadLetters{}}, output: DeadLetters{}, serve: readTool(listDeadLetters),
	},
	{
		name: "acknowledge_dead_letter", title: "Acknowledge a dead letter", effect: destructive,
		description: "Acknowledge an event's dead letter by its number. A run's dead letter is removed when the run is retried, skipped or cancelled.",
		input:       []any{Command{}, automation.AcknowledgeDeadLetter{}}, output: automation.DeadLetterOutcome{}, serve: commandTool("acknowledge_dead_letter"),
	},
	{
		name: "list_schedules", title: "List schedules", effect: readOnly,
		description: "List the schedules and their next ticks. A schedule publishes tick events at set times.",
		input:       []any{Names{}}, output: Schedules{}, serve: readTool(listSchedules),
	},
	{
		name: "put_schedule", title: "Create or update a schedule", effect: destructive, openWorld: true, editsRules: true,
		description: "Create a schedule, or update the one with the same name. Requires the owner token. " +
			`Examples: {"name":"mornings","cron":"0 7 * * *","timezone":"Europe/Berlin"}, {"name":"hourly","every":"PT1H"}. ` +
			`Each tick publishes {"type":"tick","schedule":"mornings","at":…} to the stream, where a rule can match it.`,
		input: []any{Command{}, automation.PutSchedule{}}, output: automation.ScheduleOutcome{}, serve: commandTool("put_schedule"),
	},
	{
		name: "drop_schedule", title: "Delete a schedule", effect: destructive, editsRules: true,
		description: "Delete a schedule. Requires the owner token.",
		input:       []any{Command{}, automation.DropSchedule{}}, output: automation.ScheduleOutcome{}, serve: commandTool("drop_schedule"),
	},
}
