package eventhttp

import (
	"bytes"
	_ "embed"
	"net/http"

	"hearth/relay/automation"
	"hearth/relay/httpkit"
)

// openAPI is the OpenAPI document, generated from [Operations] and the schemas.
//
//go:embed openapi.json
var openAPI []byte

// document responds with the OpenAPI document.
func (x *request) document() error {
	document := openAPI
	if prefix := httpkit.PathPrefix(x.r); prefix != "" {
		const server = `"url": "`
		document = bytes.Replace(document, []byte(server+Prefix), []byte(server+prefix+Prefix), 1)
	}
	_ = x.send(http.StatusOK, document)
	return nil
}

// Operation describes a route for the OpenAPI generator.
type Operation struct {
	Method      string
	Path        string // relative to Prefix
	ID          string // the operationId
	Summary     string // one line
	Description string // optional details

	Parameters []Parameter
	Body       []any // a value of each accepted body type
	Answer     Answer
	Nothing    string                     // describes the 204 response, if there is one
	Refusals   []automation.RejectionType // in addition to [CommonRefusals]
	Refused    any                        // a value of the error body's type, if it is not always Detail
}

// Parameter describes a path or query parameter.
type Parameter struct {
	Name        string
	Path        bool // true for a path parameter
	Required    bool // true for a required query parameter
	Description string
	Type        any // a value of its type; a slice if it may repeat
	Max         int // maximum value; 0 for none
	Default     any // nil for none
}

// Answer describes a successful response.
type Answer struct {
	Status      int
	Description string
	Body        any // a value of the body's type; nil for no body
	Headers     []Header
}

// Header describes a response header.
type Header struct {
	Name        string
	Description string
	Always      bool
}

// CommonRefusals returns the rejection types that every route can return.
func CommonRefusals() []automation.RejectionType {
	return []automation.RejectionType{
		automation.ValidationFailed, automation.Unauthorized, automation.Forbidden, automation.HTTPSRequired,
		automation.RateLimited, automation.Busy, automation.Internal,
	}
}
