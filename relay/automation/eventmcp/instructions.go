package eventmcp

// ServerInstructions introduces the relay to a model when a session starts.
const ServerInstructions = "Hearth is a home event relay. Programs and devices publish events to named streams, such as \"kitchen\". " +
	"Rules watch streams and start runs, which send notifications, call webhooks, publish events or execute programs. " +
	"An event's position in its stream is called seq and starts at 1. For recent activity, call read_events with last. " +
	"To find out why an action did or did not run, use list_runs, get_run and explain_event. list_dead_letters shows failures that need attention. " +
	"Change rules and schedules only when the owner asks, and check a rule with test_rule first."

// ruleSyntax is a self-contained rule reference for models. It is part of a tool's description,
// which some clients cut at 2,048 characters.
const ruleSyntax = `Example:
{"name":"errors","when":{"filter":{"kind":"on","types":["service.error"]},"throttle":{"at_most":1,"per":"PT1H"}},"scope":{"fields":["service"]},
"then":{"action":"notify","params":{"title":"{{event.service}} fails","text":"{{event.message}}"}}}

when.filter selects events: {"kind":"on","types":[…]}; {"kind":"where","field":"a.b","op":"eq|ne|lt|le|gt|ge|in|contains|matches|exists","value":…}; ` +
	`{"kind":"all|any","of":[…]}; {"kind":"not","filter":…}; {"kind":"cel","expression":"event.n > 3 && type == 'x'"}.
when.pattern (default: fire on every match): {"kind":"count","at_least":3,"within":"PT5M"}; {"kind":"sequence","steps":[filter,…],"within":"PT1H"}; ` +
	`{"kind":"absence","within":"P1D"} fires when no further match follows in time; "from_save" fires even if no event ever matches, "grace" allows for the relay's sleep, and a new notify rule gets the one that fits; ` +
	`{"kind":"state","is":filter,"for":"10m","until":filter,"until_for":"1m","fire":"start|end|both"} fires once when a condition starts or ends, however often a sensor repeats it; ` +
	`only "is" is required, when.filter must pass all reports, and {{active}} is true at the start.
when.dedupe {"key":["field"],"within":"PT1M"} drops duplicates; when.throttle limits firings; scope.fields keeps separate state per combination of values.
then.action: notify {title, text}; webhook {url, method, headers, body}; publish {stream, event}; exec {program, args}; steps {steps:[{name, action, params}]}; worker.
Strings in params may contain {{…}} expressions: event is the latest match, events lists all matches, scope holds the scope's fields.
Optional fields: description, streams (default: the call's stream_id), retry {max_attempts, backoff, multiplier, max_backoff}, ordering "scope|none", on_dead_letter "continue|block", ` +
	`start "now|beginning", timeout, expires, safe_to_repeat, enabled. Durations are like "90m", "1d" or "PT5M", or seconds.`
