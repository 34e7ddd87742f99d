package main

import (
	"maps"
	"reflect"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// commands lists all command types.
var commands = typesOf[any](
	automation.PublishCommand{}, automation.RetryRun{}, automation.SkipRun{}, automation.CancelRun{}, automation.ReplayRule{},
	automation.InstallRule{}, automation.UpdateRule{}, automation.ArchiveRule{}, automation.PutSchedule{}, automation.DropSchedule{},
	automation.AcknowledgeDeadLetter{},
)

// outcomes lists all outcome types.
var outcomes = typesOf[any](
	automation.Published{}, automation.RunOutcome{}, automation.RuleOutcome{}, automation.RuleVersionOutcome{}, automation.ScheduleOutcome{},
	automation.DeadLetterOutcome{},
)

// refine sets the schemas of fields whose Go types are too general: unions, and raw rules
// and schedules.
func (r *reflector) refine(name string, definition *jsonschema.Schema) {
	set := func(member string, schema *jsonschema.Schema) {
		old, _ := definition.Properties.Get(member)
		schema.Description = old.Description
		definition.Properties.Set(member, schema)
	}
	switch name {
	case "CommandFrame":
		set("command", r.oneOf(commands))
	case "CommandResult":
		outcome := r.oneOf(outcomes)
		outcome.OneOf = append(outcome.OneOf, &jsonschema.Schema{Type: "null"})
		set("outcome", outcome)
		// There is an outcome if the command was accepted, and a rejection otherwise.
		definition.OneOf = []*jsonschema.Schema{
			either("ok", true, "rejection"),
			either("ok", false, "outcome"),
		}
	case "InstallRule", "UpdateRule":
		set("rule", r.reflect(reflect.TypeFor[rules.Rule]()))
		set("provenance", &jsonschema.Schema{Type: "object"})
	case "RuleVersion":
		set("rule", r.reflect(reflect.TypeFor[rules.Rule]()))
		set("provenance", &jsonschema.Schema{OneOf: []*jsonschema.Schema{{Type: "object"}, {Type: "null"}}})
		set("actor", r.reflect(reflect.TypeFor[automation.Actor]()))
	case "Publication":
		events, _ := definition.Properties.Get("events")
		events.Items = r.oneOf(typesOf[any](automation.NewEvent{}, automation.Event{}))
	case "Definitions":
		set("rules", &jsonschema.Schema{Type: "array", Items: r.reflect(reflect.TypeFor[rules.Rule]())})
		set("schedules", &jsonschema.Schema{Type: "array", Items: r.reflect(reflect.TypeFor[rules.Schedule]())})
	case "Rehearse":
		set("rule", r.reflect(reflect.TypeFor[rules.Rule]()))
	case "PutSchedule", "ScheduleStatus":
		set("schedule", r.reflect(reflect.TypeFor[rules.Schedule]()))
	}
}

// embed adds a standalone schema and its definitions, and returns a reference to it.
func (r *reflector) embed(name string, document *jsonschema.Schema) *jsonschema.Schema {
	maps.Copy(r.definitions, document.Definitions)
	document.Title, document.Definitions = "", nil
	return r.refer(name, func() *jsonschema.Schema { return document })
}
