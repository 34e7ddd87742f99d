package reflexhttp

import (
	"bytes"
	"encoding/json"
	"errors"
	"mime"

	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/reflex"
)

const mediaType = "application/json"

// maxBody limits a request body, in bytes. It equals the v1 limit, so that proxies need
// only one setting.
const maxBody = protocol.MaxBody

// body reads a JSON request body, which the caller must release. Errors are a
// *reflex.Rejection or come from [guard.ReadBody].
func (x *request) body(limit int64) (*guard.Body, error) {
	if !isJSON(x.r.Header.Get("Content-Type")) {
		return nil, invalid("Content-Type must be "+mediaType, reflex.FieldError{
			Loc: []string{"header", "Content-Type"}, Msg: "must be " + mediaType, Type: "media_type",
		})
	}
	return guard.ReadBody(x.w, x.r, x.handler.options.Bodies.Share(x.r), limit)
}

// invalid returns a validation_failed rejection.
func invalid(message string, errors ...reflex.FieldError) *reflex.Rejection {
	return &reflex.Rejection{Type: reflex.ValidationFailed, Message: message, Errors: errors}
}

// isJSON says whether a media type is JSON's, whatever its case and parameters.
func isJSON(contentType string) bool {
	t, _, err := mime.ParseMediaType(contentType)
	return (err == nil || errors.Is(err, mime.ErrInvalidMediaParameter)) && t == mediaType
}

// encode marshals a message without escaping <, > and &.
func encode(message any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(message)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}
