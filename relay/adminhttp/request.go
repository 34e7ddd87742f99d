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
	"strconv"
	"strings"

	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

const (
	defaultLimit   = 100      // items in a page
	defaultMaxBody = 64 << 10 // bytes; a typical request has a few hundred
)

// request is an HTTP request with its validated query. A parameter has the same type
// in all routes that accept it.
type request struct {
	*http.Request
	query url.Values

	ref      admin.StreamRef // space and name
	position uint64
	limit    int
}

// parseRequest validates the query of r for a route. The error is a *Refusal.
func parseRequest(r *http.Request, route route) (*request, error) {
	known := strings.Fields(route.params)
	q := httpkit.ParseQuery(r.URL.RawQuery, known...)
	for _, name := range known {
		q.One(name) // no parameter may repeat
	}

	req := &request{Request: r, query: q.Values, ref: admin.StreamRef{Space: q.Values.Get("space"), Name: q.Values.Get("name")}}
	req.position = q.Uint("position", 0, 0, math.MaxUint64)
	if !route.allowZeroLimit || q.Values.Get("limit") != "0" {
		req.limit = int(q.Uint("limit", defaultLimit, 1, admin.MaxPage))
	}
	scan := q.Uint("scan", admin.MaxScan, 1, admin.MaxScan)
	if err := q.Err(); err != nil {
		return nil, badRequest("%v", err)
	}

	// Declared operations decode the query, so it needs the defaults too.
	req.query.Set("limit", strconv.Itoa(req.limit))
	req.query.Set("scan", strconv.FormatUint(scan, 10))
	return req, nil
}

// decodeBody decodes a JSON request body of at most limit bytes. The error is a *Refusal.
func decodeBody(r *request, limit int64, value any) error {
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
		return badRequest("request must be sent as application/json")
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, limit+1))
	if err != nil {
		return badRequest("incomplete request: %v", err)
	}
	if refusal := checkGrant(r.Request); refusal != nil { // sending the body takes time
		return refusal
	}
	if int64(len(body)) > limit {
		return &Refusal{
			Status: http.StatusRequestEntityTooLarge, Code: protocol.TooLarge, Message: fmt.Sprintf("request exceeds %d bytes", limit),
		}
	}
	if body, err = input.Text(body); err == nil {
		err = unmarshalStrict(body, value)
	}
	if err != nil {
		return badRequest("invalid request: %v", err)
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
