package eventhttp

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"hearth/internal/base/input"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

const mediaType = "application/json"

// maxBody limits a request body, in bytes. It equals the v1 limit, so that proxies need
// only one setting.
const maxBody = protocol.MaxBody

// body reads a JSON request body, which the caller must release. Errors are a
// *automation.Rejection or come from [guard.ReadBody].
func (x *request) body(limit int64) (*guard.Body, error) {
	if !httpkit.HasMediaType(x.r, mediaType) {
		return nil, invalid("Content-Type must be "+mediaType, automation.FieldError{
			Loc: []string{"header", "Content-Type"}, Msg: "must be " + mediaType, Type: "media_type",
		})
	}
	body, err := guard.ReadBody(x.w, x.r, x.handler.options.Bodies.Share(x.r), limit)
	if err != nil {
		return nil, err
	}
	if err := x.client.Grant.Err(); err != nil { // it ended during the upload
		body.Release()
		return nil, err
	}
	if start := body.Bytes[:min(len(body.Bytes), 4)]; slices.Contains(start, 0) { // the parser would not name the cause
		body.Release()
		const message = "the body has NUL bytes, as UTF-16 does: save or send it as UTF-8"
		return nil, invalid(message, automation.FieldError{Loc: []string{}, Msg: message, Type: "json_invalid"})
	}
	body.Bytes = input.TrimBOM(body.Bytes)
	return body, nil
}

// invalid returns a validation_failed rejection.
func invalid(message string, errors ...automation.FieldError) *automation.Rejection {
	return &automation.Rejection{Type: automation.ValidationFailed, Message: message, Errors: errors}
}

// respondPage encodes and sends the result of read within the page budgets. If next is
// not 0, it adds a Link to the next page.
func (x *request) respondPage(read func(context.Context, automation.Caller) (message any, next uint64, err error)) error {
	page, err := x.readPage(func(ctx context.Context, c automation.Caller) (automation.Page, error) {
		message, next, err := read(ctx, c)
		if err != nil {
			return automation.Page{}, err
		}
		text, err := automation.PlainJSON(message)
		return automation.Page{Pieces: [][]byte{text}, Next: next}, err
	})
	if err != nil {
		return err
	}
	defer page.Release()
	if page.Value.Next > 0 {
		x.w.Header().Set("Link", link(x.r, "next", func(v url.Values) { v.Set(paramBefore, strconv.FormatUint(page.Value.Next, 10)) }))
	}
	_ = x.send(http.StatusOK, page.Chunks...)
	return nil
}

// respondLarge sends a message within the client's share of the sending budget.
func (x *request) respondLarge(message any) error {
	body, err := automation.PlainJSON(message)
	if err != nil {
		return err
	}
	reservation, err := x.handler.options.Sending.Share(x.r).Reserve(x.r.Context(), int64(len(body)))
	if err != nil {
		return err
	}
	defer reservation.Release()
	_ = x.send(http.StatusOK, body)
	return nil
}
