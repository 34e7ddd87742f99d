package adminhttp

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// Refusal is the body of an error response.
type Refusal struct {
	Status  int    `json:"-"` // the HTTP status
	Code    string `json:"code"`
	Message string `json:"message"`
	Advice  string `json:"todo,omitempty"` // how the user can fix the error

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

func refusalOf(err error) *Refusal {
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		return refusal
	}
	return &Refusal{Status: http.StatusInternalServerError, Code: "internal", Message: err.Error(), Cause: cause.Of(err)}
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
	return &Refusal{Status: http.StatusBadRequest, Code: "bad_request", Message: fmt.Sprintf(format, args...)}
}

func busy(message string) *Refusal {
	return &Refusal{Status: http.StatusServiceUnavailable, Code: "busy", Message: message}
}

var errStreamNotFound = &Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "stream or entry not found"}
