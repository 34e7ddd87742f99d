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
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

// operationRoutes returns the routes of the operations that package admin declares.
func operationRoutes(o admin.Owner) map[string]route {
	routes := make(map[string]route)
	for _, e := range admin.Endpoints() {
		serve := func(r *request) (any, error) { return serveOperation(r, o, e) }
		if e.MaxConcurrent > 0 {
			serve = limitConcurrency(serve, e.MaxConcurrent, busy(e.Busy))
		}
		routes[e.Pattern] = route{params: e.Params, allowZeroLimit: e.AllowZeroLimit, readOnly: e.ReadOnly, slow: e.Slow, serve: serve}
	}
	return routes
}

// limitConcurrency wraps serve so that it returns refusal while limit calls are in progress.
func limitConcurrency(serve func(*request) (any, error), limit int, refusal *Refusal) func(*request) (any, error) {
	slots := make(chan struct{}, limit)
	return func(r *request) (any, error) {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
			return serve(r)
		default:
			return nil, refusal
		}
	}
}

func serveOperation(r *request, o admin.Owner, e admin.Endpoint) (any, error) {
	isPost := r.Method == http.MethodPost
	var invalid error
	response, err := e.Serve(r.Context(), o, func(request any) error {
		if isPost {
			invalid = decodeBody(r, cmp.Or(e.MaxBody, defaultMaxBody), request)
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
	case httpkit.Disconnected(r.Request, err):
		return nil, err
	case errors.Is(err, admin.ErrNotFound):
		return nil, &Refusal{Status: http.StatusNotFound, Code: protocol.NotFound, Message: cmp.Or(e.NotFound, "not found")}
	case !isPost:
		return nil, readError(err)
	case e.Code != "":
		return nil, newRefusal(http.StatusConflict, e.Code, err)
	default:
		return nil, toRefusal(err)
	}
}

// Refusal codes of the declared operations.
const (
	codeInvalidSource = "mistaken" // the source text is invalid
	codeDeclined      = "declined" // the operation is not possible in the current state
)

// readError converts the error of a GET to a *Refusal if the request has caused it.
func readError(err error) error {
	switch {
	case errors.Is(err, admin.ErrNoEvents):
		return &Refusal{Status: http.StatusConflict, Code: protocol.WrongKind, Message: admin.ErrNoEvents.Error()}
	case errors.Is(err, admin.ErrCursor):
		return badRequest("%v", err)
	default:
		return err
	}
}

// toRefusal converts the error of a POST to a *Refusal.
func toRefusal(err error) error {
	if textErr, ok := errors.AsType[*admin.TextError](err); ok {
		return &Refusal{Status: http.StatusUnprocessableEntity, Code: codeInvalidSource, Message: textErr.Error(), Mistakes: textErr.Mistakes}
	}
	return newRefusal(http.StatusConflict, codeDeclined, err)
}

// restoreError converts a refusal back to the error of package admin that caused it.
func restoreError(err error) error {
	refusal, ok := errors.AsType[*Refusal](err)
	switch {
	case ok && refusal.Code == codeInvalidSource:
		return &admin.TextError{Mistakes: refusal.Mistakes}
	case ok && refusal.Code == protocol.WrongKind:
		return admin.ErrNoEvents
	default:
		return err
	}
}

// Call sends a request to a route, such as "POST /keys", and decodes the JSON result into
// response. A POST carries the request as JSON, and a GET carries its fields in the query.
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
		return restoreError(err)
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
