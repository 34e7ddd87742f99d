package adminhttp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"hearth/relay/admin"
)

// operationRoutes returns the routes of the operations that package admin declares.
func operationRoutes(o admin.Owner) map[string]route {
	routes := make(map[string]route)
	for _, e := range admin.Endpoints() {
		routes[e.Pattern] = route{params: e.Params, serve: func(r *request) (any, error) { return serveOperation(r, o, e) }}
	}
	return routes
}

func serveOperation(r *request, o admin.Owner, e admin.Endpoint) (any, error) {
	isPost := r.Method == http.MethodPost
	var invalid error
	response, err := e.Serve(r.Context(), o, func(request any) error {
		if isPost {
			invalid = decodeBody(r, "request", cmp.Or(e.MaxBody, maxChange), request)
		} else {
			invalid = decodeQuery(r.query, request)
		}
		return invalid
	})

	switch {
	case err == nil:
		if result, ok := response.(admin.ScanResult); ok && r.Header.Get("Accept") == packedScanType {
			return packedScan(result), nil
		}
		return response, nil
	case invalid != nil:
		return nil, invalid
	case errors.Is(err, admin.ErrUnsupported):
		return nil, errNoRoute
	case errors.Is(err, admin.ErrNotFound):
		return nil, &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: cmp.Or(e.NotFound, "not found")}
	case !isPost:
		return nil, err
	case e.Code != "":
		return nil, &Refusal{Status: http.StatusConflict, Code: e.Code, Message: err.Error()}
	default:
		return nil, toRefusal(err)
	}
}

// Call sends a request to a route, such as "POST /keys", and decodes the JSON result into
// response. A POST carries the request as JSON, and a GET carries its fields in the query.
// Hearth uses Call for routes that are newer than the interfaces of package console.
func (c *Client) Call(ctx context.Context, route string, request, response any) error {
	method, path, _ := strings.Cut(route, " /")

	query, isScan := request.(admin.ScanQuery)
	if result, ok := response.(*admin.ScanResult); ok && isScan {
		return c.scan(ctx, path, query, result)
	}

	var body []byte
	var err error
	switch method {
	case http.MethodPost:
		timeout := postTimeout
		if slices.ContainsFunc(admin.Endpoints(), func(e admin.Endpoint) bool { return e.Pattern == route && e.Slow }) {
			timeout = noTimeout
		}
		body, err = c.postJSON(ctx, timeout, path, request)
	case http.MethodGet:
		var q url.Values
		if q, err = encodeQuery(request); err == nil {
			body, err = c.fetch(ctx, path, q)
		}
	default:
		err = fmt.Errorf("invalid route %q: want GET or POST and a path", route)
	}
	if err != nil {
		return restoreTextError(err)
	}
	return decodeResponse(body, response)
}

// encodeQuery converts a struct whose fields encode as JSON strings to query parameters.
func encodeQuery(request any) (url.Values, error) {
	data, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	var fields map[string]string
	if err := json.Unmarshal(data, &fields); err != nil {
		return nil, fmt.Errorf("encode query: %w", err)
	}

	q := make(url.Values)
	for name, value := range fields {
		q.Set(name, value)
	}
	return q, nil
}

// decodeQuery is the inverse of encodeQuery. The error is a *Refusal.
func decodeQuery(q url.Values, request any) error {
	fields := make(map[string]string)
	for name := range q {
		fields[name] = q.Get(name)
	}

	data, _ := json.Marshal(fields) // strings always encode
	if err := json.Unmarshal(data, request); err != nil {
		return badRequest("invalid query: %v", err)
	}
	return nil
}
