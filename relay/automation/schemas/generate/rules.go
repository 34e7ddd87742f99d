package main

import (
	"encoding/json"
	"strconv"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation/rules"
)

// ruleDocuments returns the rule and schedule schemas. Package rules has its own parser,
// so they are built from its limits, not by reflection. They cannot check regular
// expressions, CEL or the total number of filters.
func ruleDocuments() map[string]*jsonschema.Schema {
	return map[string]*jsonschema.Schema{
		"rule":     ruleSchema(),
		"schedule": scheduleSchema(),
	}
}

func ruleSchema() *jsonschema.Schema {
	schema := object("Runs an action when a stream's events match a pattern.", "name", "when", "then")(
		property{"name", nameSchema("The rule name.")},
		property{"description", withDefault("", textSchema("The rule's purpose.", 0, rules.MaxDescription))},
		property{"streams", streamsSchema("The streams to evaluate; null means the command's stream.")},
		property{"when", whenSchema()},
		property{"scope", object("Groups events into scopes, each with its own state.", "fields")(
			property{"fields", listOf("The event fields to group by. A missing field is an error.", textSchema("", 0, rules.MaxField), 0, rules.MaxFields)},
		)},
		property{"then", object("The action to run.", "action")(
			property{"action", nameSchema("The action name.")},
			property{"params", withDefault(map[string]any{}, &jsonschema.Schema{Type: "object", Description: "The action's parameters."})},
		)},
		property{"retry", object("The retry policy for failed attempts.")(
			property{"max_attempts", withDefault(5, integer("", rules.MaxAttempts))},
			property{"backoff", withDefault("PT1S", durationSchema("The delay after the first attempt."))},
			property{"multiplier", withDefault(2, &jsonschema.Schema{
				Type: "number", Minimum: "1", Maximum: json.Number(strconv.Itoa(rules.MaxMultiplier)), Description: "The factor by which the delay grows after each attempt.",
			})},
			property{"max_backoff", withDefault("PT5M", durationSchema("The maximum delay."))},
		)},
		property{"ordering", choice("Whether the runs of a scope execute in order or concurrently.", rules.OrderScope, rules.OrderNone)},
		property{"on_dead_letter", choice("Whether a dead-lettered run blocks later runs in its scope.", rules.Continue, rules.Block)},
		property{"start", choice("Where evaluation starts in an existing stream.", rules.StartNow, rules.StartBeginning)},
		property{"timeout", orNull(durationSchema("The time limit for one attempt."))},
		property{"expires", orNull(durationSchema("Skips a run that has not succeeded this long after its event, tick or deadline."))},
		property{"safe_to_repeat", &jsonschema.Schema{Type: "boolean", Description: "Whether a webhook's request is sent again if it gets no response. " +
			"If omitted, it is true for a new rule with its own retry, and otherwise false. A rule for a state, an absence or ticks gets no false: " +
			"it gets true if its request reads active or event.schedule, and must otherwise set it, unless the method is PUT or DELETE."}},
		property{"strict_once", &jsonschema.Schema{Type: "boolean", Description: "Set by the relay in a new or changed rule whose safe_to_repeat is false. " +
			"Without it, states, absences, ticks and the status 504 are retried."}},
		property{"enabled", &jsonschema.Schema{Type: "boolean", Description: "If omitted, a new rule is enabled, and an installed rule keeps its value."}},
	)
	schema.Title = "Rule"
	schema.Definitions = jsonschema.Definitions{
		"Filter": filterSchema(), "Pattern": patternSchema(), "Duration": durationDefinition(),
	}
	return schema
}

func whenSchema() *jsonschema.Schema {
	return object("The stages that an event must pass, in this order.", "filter")(
		property{"filter", refer("Filter")},
		property{"dedupe", orNull(object("Drops an event whose key was seen within the time window.", "key", "within")(
			property{"key", listOf("The event fields that form the key. A missing field counts as null.", textSchema("", 0, rules.MaxField), 1, rules.MaxFields)},
			property{"within", durationSchema("")},
		))},
		property{"pattern", refer("Pattern")},
		property{"throttle", orNull(object("Drops firings that exceed a rate.", "at_most", "per")(
			property{"at_most", integer("", rules.MaxMembers)},
			property{"per", durationSchema("")},
		))},
	)
}

func filterSchema() *jsonschema.Schema {
	filters := listOf("", refer("Filter"), 1, rules.MaxFilters)
	return &jsonschema.Schema{
		Description: "Selects events.",
		OneOf: []*jsonschema.Schema{
			variant("on", "Matches events of the given types.", "types")(
				property{"types", listOf("", textSchema("", 0, rules.MaxType), 1, rules.MaxTypes)},
			),
			whereSchema(),
			variant("all", "Matches if every filter matches.", "of")(property{"of", filters}),
			variant("any", "Matches if at least one filter matches.", "of")(property{"of", filters}),
			variant("not", "Matches if the filter does not match.", "filter")(property{"filter", refer("Filter")}),
			variant("cel", "Matches if a Common Expression Language (CEL) expression is true. Its variables are event, type and ts.", "expression")(
				property{"expression", textSchema("", 0, rules.MaxExpression)},
			),
		},
	}
}

func whereSchema() *jsonschema.Schema {
	field := textSchema("An event field. Use dots for nested fields.", 0, rules.MaxField)
	field.Pattern = rules.PathPattern
	where := variant("where", "Matches by comparing a field with a value.", "field", "op")(
		property{"field", field},
		property{"op", &jsonschema.Schema{Type: "string", Enum: toAnySlice(rules.Ops())}},
		property{"value", &jsonschema.Schema{Description: "The value to compare with."}},
	)
	for _, p := range []property{
		{"in", listOf("", jsonschema.TrueSchema, 0, rules.MaxMembers)},
		{"exists", &jsonschema.Schema{Type: "boolean"}},
		{"matches", textSchema("A regular expression in RE2 syntax.", 0, rules.MaxExpression)},
	} {
		where.AllOf = append(where.AllOf, &jsonschema.Schema{
			If:   withProperties(&jsonschema.Schema{Required: []string{"op"}}, property{"op", &jsonschema.Schema{Const: p.name}}),
			Then: withProperties(&jsonschema.Schema{Required: []string{"value"}}, property{"value", p.schema}),
		})
	}
	return where
}

func patternSchema() *jsonschema.Schema {
	within := property{"within", durationSchema("")}
	return &jsonschema.Schema{
		Description: "Determines when matching events fire the rule.",
		OneOf: []*jsonschema.Schema{
			variant("each", "Fires for every event.")(),
			variant("count", "Fires when at_least events arrive within the time window.", "at_least", "within")(property{"at_least", integer("", rules.MaxMembers)}, within),
			variant("sequence", "Fires when events match the steps in order, within the time window from the first.", "steps", "within")(
				property{"steps", listOf("", refer("Filter"), 2, rules.MaxSteps)}, within,
			),
			variant("absence", "Fires when no further event arrives within the time window.", "within")(within, property{"from_save", &jsonschema.Schema{
				Type: "boolean", Description: "If no event has matched yet, count from when the rule is saved. Not allowed with a scope. " +
					"If omitted, an installed absence keeps its value, and a new alert gets it if it selects only by type and reads no event.",
			}}, property{"grace", &jsonschema.Schema{
				Type: "boolean", Description: "After the relay was off or asleep, allow time for the next event. " +
					"If omitted, an installed absence keeps its value, and a new alert without expires gets it.",
			}}, property{"watch_types", &jsonschema.Schema{
				Type: "boolean", Description: "Count from when the rule is saved for each listed type that has not matched yet. " +
					"Needs the scope type, the action notify and no expires. If omitted, a new or changed rule that fits gets it.",
			}}),
			variant("state", "Fires once when a condition starts or ends, however often it is reported. Not allowed with dedupe, throttle, expires or ordering none.", "is")(
				property{"is", refer("Filter")},
				property{"for", orNull(durationSchema("How long \"is\" must hold before the state starts; null means at once."))},
				property{"until", orNull(&jsonschema.Schema{Ref: refer("Filter").Ref, Description: "The test that ends the state; null means that \"is\" is false."})},
				property{"until_for", orNull(durationSchema("How long \"until\" must hold before the state ends; null means at once."))},
				property{"fire", choice("When to fire. The action reads active, which is true at the start.", rules.FireStart, rules.FireEnd, rules.FireBoth)},
				property{"ignore_offline", &jsonschema.Schema{
					Type: "boolean", Description: "A where test ignores the values unavailable and unknown, unless the rule names them. " +
						"If omitted, an installed rule keeps its value, and a new rule that tests text gets it.",
				}},
			),
		},
	}
}

func scheduleSchema() *jsonschema.Schema {
	every := durationSchema("The interval between ticks.")
	schema := object("Publishes tick events at an interval or on a cron schedule.", "name")(
		property{"name", nameSchema("The schedule name.")},
		property{"every", orNull(every)},
		property{"cron", orNull(textSchema("Five fields: minute, hour, day, month, weekday. Or a macro such as @daily.", 0, rules.MaxExpression))},
		property{"timezone", textSchema("The time zone for cron, such as Europe/Berlin. "+
			"If omitted, a new schedule gets the relay's zone, and an installed schedule keeps its zone.", 1, rules.MaxZone)},
		property{"catch_up", choice("Whether to publish only the latest missed tick, or all of them.", rules.CatchUpSkip, rules.CatchUpAll)},
		property{"max_catch_up", integer("The maximum number of missed ticks to publish.", rules.MaxCatchUp)},
		property{"streams", streamsSchema("The streams that receive the ticks; null means the command's stream.")},
	)
	for _, one := range [][2]string{{"every", "cron"}, {"cron", "every"}} {
		schema.OneOf = append(schema.OneOf, withProperties(&jsonschema.Schema{Required: []string{one[0]}},
			property{one[0], &jsonschema.Schema{Not: &jsonschema.Schema{Type: "null"}}},
			property{one[1], &jsonschema.Schema{Type: "null"}},
		))
	}
	schema.Title = "Schedule"
	schema.Definitions = jsonschema.Definitions{"Duration": durationDefinition()}
	return schema
}

// durationDefinition accepts the formats of rules.ParseDuration, or a number of seconds.
func durationDefinition() *jsonschema.Schema {
	return &jsonschema.Schema{
		Description: "A duration: numbers with units (90m, 3 hours), ISO 8601 (PT5M), hours:minutes:seconds, or a number of seconds.",
		OneOf: []*jsonschema.Schema{
			{Type: "number", ExclusiveMinimum: "0"},
			{Type: "string", Pattern: rules.DurationPattern, Not: &jsonschema.Schema{Pattern: "[PT]$"}},
			{Type: "string", Pattern: `^([0-9]+([.,][0-9]+)? ?[A-Za-z]+(,? (and )?)?)+$`},
		},
	}
}

func durationSchema(description string) *jsonschema.Schema {
	schema := refer("Duration")
	schema.Description = description
	return schema
}

func refer(name string) *jsonschema.Schema { return &jsonschema.Schema{Ref: "#/$defs/" + name} }

// property is a named field of an object schema.
type property struct {
	name   string
	schema *jsonschema.Schema
}

// withProperties sets the properties of schema and returns it.
func withProperties(schema *jsonschema.Schema, list ...property) *jsonschema.Schema {
	schema.Properties = jsonschema.NewProperties()
	for _, p := range list {
		schema.Properties.Set(p.name, p.schema)
	}
	return schema
}

// object returns a constructor for an object schema that forbids unknown fields.
func object(description string, required ...string) func(...property) *jsonschema.Schema {
	return func(list ...property) *jsonschema.Schema {
		return withProperties(&jsonschema.Schema{
			Type: "object", Description: description, Required: required, AdditionalProperties: jsonschema.FalseSchema,
		}, list...)
	}
}

// variant is like object, but adds a constant "kind" field.
func variant(name, description string, required ...string) func(...property) *jsonschema.Schema {
	build := object(description, append([]string{"kind"}, required...)...)
	return func(list ...property) *jsonschema.Schema {
		return build(append([]property{{"kind", &jsonschema.Schema{Const: name}}}, list...)...)
	}
}

func textSchema(description string, minLen, maxLen uint64) *jsonschema.Schema {
	schema := &jsonschema.Schema{Type: "string", Description: description, MaxLength: &maxLen}
	if minLen > 0 {
		schema.MinLength = &minLen
	}
	return schema
}

func nameSchema(description string) *jsonschema.Schema {
	schema := textSchema(description, 1, rules.MaxName)
	schema.Pattern = `^[^\x00-\x1f\x7f-\x9f]*$`
	return schema
}

func streamsSchema(description string) *jsonschema.Schema {
	return orNull(listOf(description, textSchema("", 0, rules.MaxStreamName), 1, rules.MaxStreams))
}

func listOf(description string, element *jsonschema.Schema, minimum, maximum uint64) *jsonschema.Schema {
	schema := &jsonschema.Schema{Type: "array", Description: description, Items: element, MaxItems: &maximum}
	if minimum > 0 {
		schema.MinItems = &minimum
	}
	return schema
}

func integer(description string, maximum int) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "integer", Description: description, Minimum: "1", Maximum: json.Number(strconv.Itoa(maximum))}
}

// choice returns a string enum whose default is the first value.
func choice(description string, values ...string) *jsonschema.Schema {
	return withDefault(values[0], &jsonschema.Schema{Type: "string", Description: description, Enum: toAnySlice(values)})
}

func toAnySlice(values []string) (list []any) {
	for _, v := range values {
		list = append(list, v)
	}
	return list
}

func withDefault(value any, schema *jsonschema.Schema) *jsonschema.Schema {
	schema.Default = value
	return schema
}

func orNull(schema *jsonschema.Schema) *jsonschema.Schema {
	description := schema.Description
	schema.Description = ""
	return &jsonschema.Schema{Description: description, OneOf: []*jsonschema.Schema{schema, {Type: "null"}}}
}
