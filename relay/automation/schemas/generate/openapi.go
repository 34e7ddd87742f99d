package main

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
)

// The parts of an OpenAPI document (specification 3.1.0).
type (
	openAPI struct {
		OpenAPI    string                              `json:"openapi"`
		Info       openInfo                            `json:"info"`
		Servers    []openServer                        `json:"servers"`
		Security   []map[string][]string               `json:"security"`
		Paths      map[string]map[string]openOperation `json:"paths"`
		Components openComponents                      `json:"components"`
	}
	openInfo struct {
		Title       string `json:"title"`
		Description string `json:"description"`
		Version     string `json:"version"`
	}
	openServer struct {
		URL string `json:"url"`
	}
	openOperation struct {
		ID          string                  `json:"operationId"`
		Summary     string                  `json:"summary"`
		Description string                  `json:"description,omitempty"`
		Parameters  []openParameter         `json:"parameters,omitempty"`
		Body        *openBody               `json:"requestBody,omitempty"`
		Responses   map[string]openResponse `json:"responses"`
	}
	openParameter struct {
		Name        string             `json:"name"`
		In          string             `json:"in"`
		Required    bool               `json:"required,omitempty"`
		Description string             `json:"description"`
		Schema      *jsonschema.Schema `json:"schema"`
	}
	openBody struct {
		Required bool                 `json:"required"`
		Content  map[string]openMedia `json:"content"`
	}
	openMedia struct {
		Schema *jsonschema.Schema `json:"schema"`
	}
	openResponse struct {
		Ref         string                `json:"$ref,omitempty"`
		Description string                `json:"description,omitempty"`
		Headers     map[string]openHeader `json:"headers,omitempty"`
		Content     map[string]openMedia  `json:"content,omitempty"`
	}
	openHeader struct {
		Description string             `json:"description"`
		Required    bool               `json:"required,omitempty"`
		Schema      *jsonschema.Schema `json:"schema"`
	}
	openComponents struct {
		Schemas         jsonschema.Definitions    `json:"schemas"`
		Responses       map[string]openResponse   `json:"responses"`
		SecuritySchemes map[string]map[string]any `json:"securitySchemes"`
	}
)

// mediaType is the content type of every body.
const mediaType = "application/json"

// openAPIDocument describes the REST API.
func openAPIDocument() (openAPI, error) {
	b, err := newOpenAPIBuilder()
	if err != nil {
		return openAPI{}, err
	}
	document := openAPI{
		OpenAPI: "3.1.0",
		Info: openInfo{
			Title:       "Hearth: " + automation.Protocol + " over REST",
			Description: "Publish, read and follow event streams. All bodies are JSON. Every GET route also accepts HEAD. Clients on the relay's computer need no key by default.",
			Version:     automation.Protocol,
		},
		Servers:  []openServer{{URL: eventhttp.Prefix}},
		Security: []map[string][]string{{}, {"key": {}}},
		Paths:    make(map[string]map[string]openOperation),
	}
	for _, o := range eventhttp.Operations() {
		if document.Paths[o.Path] == nil {
			document.Paths[o.Path] = make(map[string]openOperation)
		}
		document.Paths[o.Path][strings.ToLower(o.Method)] = b.operation(o)
	}
	document.Components = openComponents{
		Schemas:         b.definitions(),
		Responses:       b.refusals,
		SecuritySchemes: map[string]map[string]any{"key": {"type": "http", "scheme": "bearer", "description": "A device key or the owner token."}},
	}
	return document, nil
}

// openAPIBuilder converts operations and collects the components they refer to.
type openAPIBuilder struct {
	requests, responses *reflector
	refusals            map[string]openResponse
}

func newOpenAPIBuilder() (*openAPIBuilder, error) {
	requests, err := newReflector(true)
	if err != nil {
		return nil, err
	}
	responses, err := newReflector(false)
	return &openAPIBuilder{requests, responses, make(map[string]openResponse)}, err
}

func (b *openAPIBuilder) operation(o eventhttp.Operation) openOperation {
	out := openOperation{
		ID: o.ID, Summary: o.Summary, Description: o.Description,
		Responses: map[string]openResponse{strconv.Itoa(o.Answer.Status): b.response(o.Answer)},
	}
	if o.Nothing != "" {
		out.Responses[strconv.Itoa(http.StatusNoContent)] = openResponse{Description: o.Nothing}
	}
	for _, p := range o.Parameters {
		out.Parameters = append(out.Parameters, b.parameter(p))
	}
	if types := typesOf(o.Body...); types != nil {
		out.Body = &openBody{Required: true, Content: b.requests.content(types...)}
	}
	refused := typesOf[any](eventhttp.Detail{})
	if o.Refused != nil {
		refused = append(refused, reflect.TypeOf(o.Refused))
	}
	for _, reason := range slices.Concat(eventhttp.CommonRefusals(), o.Refusals) {
		status := strconv.Itoa(reason.Status())
		out.Responses[status] = openResponse{Ref: b.refusal(reason.Status(), refused)}
	}
	return out
}

// refusal registers an error response for a status and its body types, and returns a
// reference to it.
func (b *openAPIBuilder) refusal(status int, messages []reflect.Type) string {
	name := strconv.Itoa(status)
	for _, message := range messages {
		name = message.Name() + name
	}
	var reasons []string
	for _, reason := range automation.RejectionTypes() {
		if reason.Status() == status {
			reasons = append(reasons, string(reason))
		}
	}
	b.refusals[name] = openResponse{
		Description: "Refused: " + strings.Join(reasons, " or ") + ".",
		Content:     b.responses.content(messages...),
		Headers:     b.headers(refusalHeaders[status]),
	}
	return "#/components/responses/" + name
}

// refusalHeaders lists the headers of error responses by status.
var refusalHeaders = map[int][]eventhttp.Header{
	http.StatusUnauthorized:       {{Name: "WWW-Authenticate", Description: "The authentication scheme.", Always: true}},
	http.StatusTooManyRequests:    {{Name: "Retry-After", Description: "Seconds to wait before retrying.", Always: true}},
	http.StatusServiceUnavailable: {{Name: "Retry-After", Description: "Seconds to wait before retrying.", Always: true}},
}

func (b *openAPIBuilder) response(a eventhttp.Answer) openResponse {
	response := openResponse{Description: a.Description, Headers: b.headers(a.Headers)}
	if a.Body != nil {
		response.Content = b.responses.content(reflect.TypeOf(a.Body))
	}
	return response
}

func (b *openAPIBuilder) headers(list []eventhttp.Header) map[string]openHeader {
	headers := make(map[string]openHeader)
	for _, h := range list {
		headers[h.Name] = openHeader{Description: h.Description, Required: h.Always, Schema: &jsonschema.Schema{Type: "string"}}
	}
	return headers
}

func (b *openAPIBuilder) parameter(p eventhttp.Parameter) openParameter {
	schema := b.requests.reflect(reflect.TypeOf(p.Type))
	schema.Default = p.Default
	if schema.Type == "integer" {
		schema.Minimum = "0"
	}
	if p.Max > 0 {
		schema.Maximum = json.Number(strconv.Itoa(p.Max))
	}
	out := openParameter{Name: p.Name, In: "query", Required: p.Required, Description: p.Description, Schema: schema}
	if p.Path {
		out.In, out.Required = "path", true
	}
	return out
}

// content describes a body that has one of the given types.
func (r *reflector) content(types ...reflect.Type) map[string]openMedia {
	return map[string]openMedia{mediaType: {Schema: r.oneOf(types)}}
}

// definitions returns all referenced schemas. A type used in both requests and responses
// has one definition.
func (b *openAPIBuilder) definitions() jsonschema.Definitions {
	all := make(jsonschema.Definitions)
	maps.Copy(all, b.requests.definitions)
	maps.Copy(all, b.responses.definitions)
	return all
}
