package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
)

// document describes one schema file.
type document struct {
	name  string
	title string

	// types lists the Go types that the schema accepts.
	types []reflect.Type

	// events replaces types for a union of events. It maps each event type to a struct
	// with the other fields.
	events map[string]any

	// strict forbids unknown fields, as the relay does in requests. Responses may gain
	// fields (docs/protocol/events.md, "The envelope").
	strict bool
}

// documents lists the schemas generated from Go types. Frame schemas are named after the
// frame type.
func documents() []document {
	systemEvents := make(map[string]any)
	for _, h := range automation.SystemEvents() {
		systemEvents[automation.SystemEventType(h)] = h
	}
	return []document{
		{name: "client_frame", title: "Client frame", types: typesOf[any](automation.Hello{}, automation.CommandFrame{}), strict: true},
		{name: "hello", title: "Hello frame", types: typesOf(automation.Hello{}), strict: true},
		{name: "command", title: "Command, over WebSocket or REST", types: typesOf(automation.CommandFrame{}), strict: true},

		{name: "server_frame", title: "Server frame", types: typesOf[any](
			automation.Welcome{}, automation.EventFrame{}, automation.ReplayComplete{}, automation.CommandResult{}, automation.ErrorFrame{},
		)},
		{name: "welcome", title: "Welcome frame", types: typesOf(automation.Welcome{})},
		{name: "event", title: "Event frame", types: typesOf(automation.EventFrame{})},
		{name: "replay_complete", title: "Replay complete frame", types: typesOf(automation.ReplayComplete{})},
		{name: "command_result", title: "Command result, over WebSocket or REST", types: typesOf(automation.CommandResult{})},
		{name: "error", title: "Error frame", types: typesOf(automation.ErrorFrame{})},

		{name: "publication", title: "Publish request", types: typesOf[any](automation.NewEvent{}, automation.Publication{}, automation.Event{}), strict: true},
		{name: "published", title: "Publish response", types: typesOf([]automation.Published{})},
		{name: "page", title: "Page of events, oldest first", types: typesOf([]automation.Envelope{})},

		{name: "run", title: "Run", types: typesOf(automation.Run{})},
		{name: "dead_letter", title: "Dead letter", types: typesOf(automation.DeadLetter{})},
		{name: "rule_version", title: "Rule version", types: typesOf(automation.RuleVersion{})},
		{name: "rule_status", title: "Rule status in a stream", types: typesOf(automation.RuleStatus{})},
		{name: "schedule_status", title: "Schedule status", types: typesOf(automation.ScheduleStatus{})},
		{name: "explanation", title: "Explanation of how a rule handled an event", types: typesOf(automation.Explanation{})},
		{name: "rehearse", title: "Dry run request", types: typesOf(automation.DryRunRequest{}), strict: true},
		{name: "rehearsal", title: "Dry run result", types: typesOf(automation.DryRunResult{})},

		{name: "claim", title: "Worker claim", types: typesOf(automation.Claim{}), strict: true},
		{name: "work", title: "Run leased to a worker", types: typesOf(automation.Work{})},
		{name: "heartbeat", title: "Worker heartbeat", types: typesOf(automation.Heartbeat{}), strict: true},
		{name: "checkpoint", title: "Worker checkpoint", types: typesOf(automation.Checkpoint{}), strict: true},
		{name: "completion", title: "Worker success report", types: typesOf(automation.Completion{}), strict: true},
		{name: "breakdown", title: "Worker failure report", types: typesOf(automation.Breakdown{}), strict: true},
		{name: "lease", title: "Worker lease", types: typesOf(eventhttp.Lease{})},

		{name: "refusal", title: "Error response", types: typesOf(eventhttp.Detail{})},

		{name: "entry_event", title: "Opaque entry as an event", types: typesOf(automation.EntryEvent{})},
		{name: "own_event", title: "Event reserved for the relay", events: automation.ReservedEvents()},
		{name: "relay_event", title: "System event in the stream " + automation.RelayStream, events: systemEvents},
	}
}

func typesOf[T any](values ...T) (types []reflect.Type) {
	for _, v := range values {
		types = append(types, reflect.TypeOf(v))
	}
	return types
}

// generate returns the contents of all generated files, keyed by path relative to the
// schemas directory.
func generate() (map[string][]byte, error) {
	files := make(map[string][]byte)
	for _, d := range documents() {
		schema, err := d.schema()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", d.name, err)
		}
		if files[d.name+".json"], err = render(schema); err != nil {
			return nil, err
		}
	}
	for name, schema := range ruleDocuments() {
		schema.Version = jsonschema.Version
		text, err := render(schema)
		if err != nil {
			return nil, err
		}
		files[name+".json"] = text
	}
	schemas, err := tools()
	if err != nil {
		return nil, err
	}
	if files[toolsFile], err = render(schemas); err != nil {
		return nil, err
	}
	document, err := openAPIDocument()
	if err != nil {
		return nil, err
	}
	text, err := render(document)
	// OpenAPI stores definitions under components.
	files[openAPIFile] = bytes.ReplaceAll(text, []byte(`"#/$defs/`), []byte(`"#/components/schemas/`))
	return files, err
}

const openAPIFile = "../eventhttp/openapi.json"

// schema returns the document's schema with all its definitions.
func (d document) schema() (*jsonschema.Schema, error) {
	r, err := newReflector(d.strict)
	if err != nil {
		return nil, err
	}
	var schema *jsonschema.Schema
	if d.events != nil {
		schema = r.eventUnion(d.events)
	} else {
		schema = r.oneOf(d.types)
	}
	schema.Version, schema.Title, schema.Definitions = jsonschema.Version, d.title, r.definitions
	return schema, nil
}

// render encodes a document as indented JSON without HTML escaping.
func render(document any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(document)
	return b.Bytes(), err
}
