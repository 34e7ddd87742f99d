package adminhttp

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"mime"
	"net/http"
	"net/url"
	"strings"

	"hearth/internal/base/input"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/internal/httpkit"
)

// Page sizes. A page of maxLimit streams is about 300 kB.
const (
	defaultLimit = 100
	maxLimit     = 1000
)

// request is an HTTP request with its validated query. A parameter has the same type
// in all routes that accept it.
type request struct {
	*http.Request
	query url.Values

	ref                             admin.StreamRef // space and name
	before, after, position, number uint64
	limit, scan                     int
	on, held                        bool
}

// parseRequest validates the query of r for a route. The error is a *Refusal.
func parseRequest(r *http.Request, route route) (*request, error) {
	known := strings.Fields(route.params)
	q := httpkit.ParseQuery(r.URL.RawQuery, known...)
	for _, name := range known {
		q.One(name) // no parameter may repeat
	}
	number := func(name string) uint64 { return q.Uint(name, 0, 0, math.MaxUint64) }
	flag := func(name string) bool {
		text := q.Values.Get(name)
		if text != "" && text != "true" && text != "false" {
			q.Fail(name, "value_error", "must be true or false")
		}
		return text == "true"
	}
	req := &request{
		Request: r, query: q.Values, ref: admin.StreamRef{Space: q.Values.Get("space"), Name: q.Values.Get("name")},
		before: number("before"), after: number("after"), position: number("position"), number: number("number"),
		scan: int(q.Uint("scan", admin.MaxScan, 1, admin.MaxScan)), on: flag("on"), held: flag("held"),
	}
	if !route.allowZeroLimit || q.Values.Get("limit") != "0" {
		req.limit = int(q.Uint("limit", defaultLimit, 1, maxLimit))
	}
	if err := q.Err(); err != nil {
		return nil, badRequest("%v", err)
	}
	return req, nil
}

func (r *request) rule() admin.RuleRef { return admin.RuleRef(r.ref) }

func (r *request) run() admin.RunRef {
	return admin.RunRef{StreamRef: r.ref, ID: r.query.Get("id")}
}

// list splits a parameter. It returns nil if the parameter is empty.
func (r *request) list(name, separator string) []string {
	if text := r.query.Get(name); text != "" {
		return strings.Split(text, separator)
	}
	return nil
}

// readBody returns the result of decodeBody.
func readBody[T any](r *request, subject string, limit int64) (T, error) {
	var value T
	err := decodeBody(r, subject, limit, &value)
	return value, err
}

// decodeBody decodes a JSON request body of at most limit bytes. The error is a *Refusal
// that refers to the body as subject.
func decodeBody(r *request, subject string, limit int64, value any) error {
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
		return badRequest("%s must be sent as application/json", subject)
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, limit+1))
	if err != nil {
		return badRequest("incomplete %s: %v", subject, err)
	}
	// An administrator may have lost its rights while it sent the body.
	if client, _ := access.FromContext(r.Context()); client.Grant.Err() != nil {
		return &Refusal{Status: http.StatusForbidden, Code: "forbidden", Message: client.Grant.Err().Error()}
	}
	if int64(len(body)) > limit {
		return &Refusal{
			Status: http.StatusRequestEntityTooLarge, Code: "too_large", Message: fmt.Sprintf("%s exceeds %d bytes", subject, limit),
		}
	}
	if body, err = input.Text(body); err == nil {
		err = unmarshalStrict(body, value)
	}
	if err != nil {
		return badRequest("invalid %s: %v", subject, err)
	}
	return nil
}

// unmarshalStrict decodes one JSON value and rejects unknown fields.
func unmarshalStrict(data []byte, value any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(value); err != nil {
		return err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errors.New("unexpected data after the JSON value")
	}
	return nil
}
