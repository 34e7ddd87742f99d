package eventhttp

import (
	"encoding/json"
	"net/http"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/schemas"
)

// Parameters shared by several operations.
var (
	streamParameter = Parameter{
		Name: "stream_id", Path: true, Type: "",
		Description: "The stream name: up to 64 lowercase letters, digits, -, _ and ., starting with a letter or digit. " +
			"The stream " + automation.RelayStream + " holds the relay's system events.",
	}
	typeParameter = Parameter{Name: "name", Path: true, Type: "", Description: "The event type."}
	dataParameter = Parameter{Name: "data", Type: "", Description: "Set to none to omit the data of opaque entries."}
	fileParameter = Parameter{Name: "name", Path: true, Type: "", Description: "The file name."}
)

var pageParameters = []Parameter{
	streamParameter,
	{Name: "after_seq", Type: uint64(0), Description: "Read after this position."},
	{Name: "before_seq", Type: uint64(0), Description: "Read before this position."},
	{
		Name: "limit", Type: 0, Max: automation.MaxLimit, Default: automation.DefaultLimit,
		Description: "Return the first n matching events. Cannot be combined with last.",
	},
	{Name: "last", Type: 0, Max: automation.MaxLimit, Description: "Return the last n matching events, oldest first."},
	{Name: "type", Type: []string{}, Description: "Return only events of these types."},
	{
		Name: "resume_cursor", Type: "",
		Description: "Read after this cursor. If it does not match the stream's history, the page starts at the beginning " +
			"and the Hearth-Reset header gives the reason.",
	},
	dataParameter,
}

var pageHeaders = []Header{
	{Name: "Link", Description: `rel="next" links to the next page, if there may be one (RFC 8288).`},
	{Name: "Hearth-Cursor", Description: "The cursor of the last position scanned. Omitted if the stream does not exist."},
	{Name: "Hearth-Reset", Description: "Why the page starts at the beginning of the stream: " + automation.StreamReplaced + ", " + automation.CursorAhead + " or " + automation.CursorDiverged + "."},
}

// Operations describes all routes under Prefix.
func Operations() []Operation {
	return slices.Concat(eventOperations(), ruleOperations(), runOperations(), workOperations(), typeOperations())
}

func eventOperations() []Operation {
	return []Operation{
		{
			Method: http.MethodPost, Path: "/streams/{stream_id}/commands", ID: "command",
			Summary: "Run a command",
			Description: "Commands are idempotent across transports: a repeated command_id returns the first result and has no effect. " +
				"Refusals are also returned as results.",
			Parameters: []Parameter{streamParameter},
			Body:       []any{automation.CommandFrame{}},
			Answer:     Answer{Status: http.StatusOK, Description: "The result of an accepted command.", Body: automation.CommandResult{}},
			Refusals:   publishRefusals, Refused: automation.CommandResult{},
		},
		{
			Method: http.MethodPost, Path: "/streams/{stream_id}/events", ID: "publish",
			Summary: "Publish events",
			Description: "Send one event, bare or wrapped in {\"event\": …}, or a list of such events, which is appended atomically and in order. " +
				"A duplicate id returns the existing position and appends nothing, so retries are safe. " +
				"To record a running run as the cause of the events, set the " + RunHeader + " header to " +
				"stream_id/run_id.",
			Parameters: []Parameter{streamParameter},
			Body:       []any{automation.NewEvent{}, automation.Publication{}, automation.Event{}},
			Answer:     Answer{Status: http.StatusOK, Description: "The position of each event, in request order.", Body: []automation.Published{}},
			Refusals:   publishRefusals,
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/events", ID: "read",
			Summary: "Read a page of a stream",
			Description: "Returns events oldest first. A page ends early at the size limit or after a long scan without matches; " +
				"only the Link header shows whether more may follow. An unknown stream is empty.",
			Parameters: pageParameters,
			Answer:     Answer{Status: http.StatusOK, Description: "The events.", Body: []automation.Envelope{}, Headers: pageHeaders},
		},
		{
			Method: http.MethodGet, Path: "/streams/{stream_id}/live", ID: "follow",
			Summary: "Follow a stream over a WebSocket",
			Description: "The subprotocol is " + automation.Protocol + ". The client sends a hello first; the frame schemas describe all messages. " +
				"If authentication fails, the socket opens and then closes with 4401 or 4403.",
			Parameters: []Parameter{streamParameter, dataParameter},
			Answer:     Answer{Status: http.StatusSwitchingProtocols, Description: "The socket is open."},
		},
	}
}

func typeOperations() []Operation {
	return []Operation{
		{
			Method: http.MethodGet, Path: "/types", ID: "listTypes",
			Summary: "List event types that have a schema",
			Answer:  Answer{Status: http.StatusOK, Description: "The types, sorted by name.", Body: []TypeInfo{}},
		},
		{
			Method: http.MethodGet, Path: "/types/{name}", ID: "getType",
			Summary:    "Get the schema of a type",
			Parameters: []Parameter{typeParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "The type with its schema.", Body: automation.EventType{}},
			Refusals:   []automation.RejectionType{automation.NotFound},
		},
		{
			Method: http.MethodPut, Path: "/types/{name}", ID: "putType",
			Summary: "Set the schema of an event type",
			Description: "Requires the owner token. The body is a JSON Schema (2020-12) of up to 64 KiB without external references. " +
				"It applies to events published afterwards. Types without a schema are not validated.",
			Parameters: []Parameter{typeParameter},
			Body:       []any{map[string]any{}},
			Answer:     Answer{Status: http.StatusOK, Description: "The type with its schema.", Body: automation.EventType{}},
			Refusals:   []automation.RejectionType{automation.InvalidState, automation.TooLarge, automation.StorageFull},
		},
		{
			Method: http.MethodDelete, Path: "/types/{name}", ID: "dropType",
			Summary:     "Delete the schema of an event type",
			Description: "Requires the owner token.",
			Parameters:  []Parameter{typeParameter},
			Answer:      Answer{Status: http.StatusOK, Description: "The schema was deleted.", Body: DroppedType{}},
			Refusals:    []automation.RejectionType{automation.NotFound, automation.StorageFull},
		},
		{
			Method: http.MethodGet, Path: "/schemas", ID: "listSchemas",
			Summary: "List the JSON Schemas of frames and bodies",
			Answer:  Answer{Status: http.StatusOK, Description: "The schema files.", Body: []schemas.Schema{}},
		},
		{
			Method: http.MethodGet, Path: "/schemas/{name}", ID: "getSchema",
			Summary:    "Get a JSON Schema",
			Parameters: []Parameter{fileParameter},
			Answer:     Answer{Status: http.StatusOK, Description: "The schema.", Body: json.RawMessage{}},
			Refusals:   []automation.RejectionType{automation.NotFound},
		},
		{
			Method: http.MethodGet, Path: "/openapi.json", ID: "getOpenAPI",
			Summary: "Get this document",
			Answer:  Answer{Status: http.StatusOK, Description: "The document.", Body: map[string]any{}},
		},
	}
}

var publishRefusals = []automation.RejectionType{
	automation.NotFound, automation.InvalidState, automation.TooLarge, automation.StorageFull, automation.QuotaExceeded,
}
