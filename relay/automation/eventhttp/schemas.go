package eventhttp

import (
	"fmt"
	"net/http"

	"hearth/relay/automation"
	"hearth/relay/automation/schemas"
)

// schemas lists the JSON Schemas.
func (x *request) schemas() error { return x.respond(http.StatusOK, schemas.List()) }

// schemaFile responds with one JSON Schema.
func (x *request) schemaFile() error {
	text, ok := schemas.Read(x.name)
	if !ok {
		return &automation.Rejection{
			Type: automation.NotFound, Entity: "schema", ID: fmt.Sprintf("%.80s", x.name),
			Message: "schema not found; see " + Prefix + "/schemas for a list",
		}
	}
	_ = x.send(http.StatusOK, text)
	return nil
}
