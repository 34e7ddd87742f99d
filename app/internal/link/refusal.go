package link

import (
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

// retrySeconds is the Retry-After value while the relay is unreachable.
const retrySeconds = 2

// refuseGuarded is a [guard.Refuser].
func refuseGuarded(w http.ResponseWriter, r *http.Request, err error) {
	code := protocol.Forbidden
	if refused, ok := errors.AsType[*guard.RefusedError](err); ok {
		code = refused.Code
	}
	// The guard's own messages advise changing the relay's settings, which would not help.
	message := "a link does not accept requests through a proxy"
	switch code {
	case protocol.HostRefused:
		message = "host not allowed: use localhost, or add it to hosts in this computer's settings.json"
	case protocol.OriginRefused:
		message = "this origin may not use this route: to allow it, add it to allowed_origins in this computer's settings.json"
	default:
	}
	refuse(w, r, code, message)
}

// refuse sends a refusal in the format that the relay uses for the request's path.
func refuse(w http.ResponseWriter, r *http.Request, code protocol.Code, message string) {
	problem := protocol.Problem{Code: code, Message: message}
	rejection := &automation.Rejection{Message: message}
	switch code {
	case protocol.Busy:
		w.Header().Set("Retry-After", strconv.Itoa(retrySeconds))
		rejection.Type, rejection.Retry, problem.Retry = automation.Busy, retrySeconds, new(uint64(retrySeconds))
	case protocol.Unauthorized:
		w.Header().Set("WWW-Authenticate", access.Challenge)
		rejection.Type = automation.Unauthorized
	default:
		rejection.Type = automation.Forbidden
	}
	switch path := r.URL.Path; {
	case strings.HasPrefix(path, adminhttp.Prefix), path == admin.DevicePath:
		adminhttp.Refuse(w, &adminhttp.Refusal{Status: code.Status(), Code: code, Message: message})
	case strings.HasPrefix(path, eventhttp.Prefix), strings.HasPrefix(path, admin.HookPrefix), strings.TrimSuffix(path, "/") == eventmcp.Path:
		sendJSON(w, code.Status(), eventhttp.Detail{Detail: rejection})
	default:
		send(w, code.Status(), protocol.MediaType, protocol.Encode(problem))
	}
}

func sendJSON(w http.ResponseWriter, status int, value any) {
	body, _ := json.Marshal(value) // cannot fail for strings and numbers
	send(w, status, "application/json", body)
}

func send(w http.ResponseWriter, status int, mediaType string, body []byte) {
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_, _ = w.Write(body) // the client has disconnected
}
