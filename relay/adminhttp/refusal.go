package adminhttp

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

// Refusal is the body of an error response.
type Refusal struct {
	Status  int           `json:"-"` // the HTTP status
	Code    protocol.Code `json:"code"`
	Message string        `json:"message"`
	Advice  string        `json:"todo,omitempty"` // how the user can fix the error

	Cause    cause.Code      `json:"cause,omitempty"`
	Mistakes []admin.Mistake `json:"mistakes,omitempty"` // errors in submitted source text
}

func (r *Refusal) Error() string { return r.Message }

// CauseCode returns the cause that the error had in the relay, or "".
func (r *Refusal) CauseCode() cause.Code { return r.Cause }

// Hint returns advice for the user, or "" if there is none.
func (r *Refusal) Hint() string { return r.Advice }

// refuse responds with err. Internal errors keep their text, because only the owner can
// trigger them.
func refuse(w http.ResponseWriter, err error) { Refuse(w, refusalOf(err)) }

// fail is like refuse for the error of an operation. A canceled operation has not failed for a
// reason of its own, so it gets no response, unless an administrator has lost its rights.
func fail(w http.ResponseWriter, r *http.Request, err error) {
	if !httpkit.Disconnected(r, err) {
		refuse(w, err)
		return
	}

	if refusal := checkGrant(r); refusal != nil {
		Refuse(w, refusal)
	}
}

// checkGrant returns a refusal if an administrator has lost its rights during r, and otherwise nil.
func checkGrant(r *http.Request) *Refusal {
	client, _ := access.FromContext(r.Context())
	if err := client.Grant.Err(); err != nil {
		return newRefusal(http.StatusForbidden, protocol.Forbidden, err)
	}
	return nil
}

func refusalOf(err error) *Refusal {
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		return refusal
	}
	return newRefusal(http.StatusInternalServerError, protocol.Internal, err)
}

// newRefusal returns a refusal with the message, the remedy and the cause of err.
func newRefusal(status int, code protocol.Code, err error) *Refusal {
	return &Refusal{Status: status, Code: code, Message: err.Error(), Advice: cause.Hint(err), Cause: cause.Of(err)}
}

// Refuse writes an error response.
func Refuse(w http.ResponseWriter, refusal *Refusal) {
	w.Header().Set("Cache-Control", "no-store")
	if refusal.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Bearer realm="hearth"`)
	}
	// Marshal cannot fail here. net/http omits the body for HEAD.
	body, _ := json.Marshal(refusal)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(refusal.Status)
	_, _ = w.Write(body)
}

func badRequest(format string, args ...any) *Refusal {
	return &Refusal{Status: http.StatusBadRequest, Code: protocol.BadRequest, Message: fmt.Sprintf(format, args...)}
}

func busy(message string) *Refusal {
	return &Refusal{Status: http.StatusServiceUnavailable, Code: protocol.Busy, Message: message}
}

var errStreamNotFound = &Refusal{Status: http.StatusNotFound, Code: protocol.NotFound, Message: "stream or entry not found"}
