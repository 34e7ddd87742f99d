package eventmcp

import (
	"crypto/rand"
	"encoding/json"
	"slices"

	"hearth/relay/automation"
)

// commandTool returns a tool that runs a command. All arguments except stream_id and
// command_id form the command, which is validated as in REST.
func commandTool(kind string) func(*toolRequest) (json.RawMessage, error) {
	return func(a *toolRequest) (json.RawMessage, error) {
		var members map[string]json.RawMessage
		if err := decode(a.arguments, &members); err != nil {
			return nil, err
		}
		id, given := members["command_id"]
		if !given || string(id) == "null" || string(id) == `""` {
			id = json.RawMessage(`"mcp_` + rand.Text() + `"`)
		}
		delete(members, "stream_id")
		delete(members, "command_id")
		members["type"] = json.RawMessage(`"` + kind + `"`)
		text, err := automation.PlainJSON(map[string]any{"command_id": id, "command": members})
		if err != nil {
			return nil, err
		}
		frame, err := automation.DecodeFrame(text)
		if err != nil {
			return nil, toArgumentError(err)
		}
		result := a.options.Service.Do(a.ctx, a.caller, a.stream, frame)
		if result.Rejection != nil {
			return nil, toArgumentError(result.Rejection)
		}
		return result.Outcome, nil
	}
}

// toArgumentError removes the "command" prefix from error locations, so that they name
// the tool's arguments.
func toArgumentError(err error) error {
	r := *automation.Reject(err)
	r.Errors = slices.Clone(r.Errors)
	for i, e := range r.Errors {
		if len(e.Loc) > 1 && e.Loc[0] == "command" {
			r.Errors[i].Loc = e.Loc[1:]
			r.Message = r.Errors[0].Error()
		}
	}
	return &r
}
