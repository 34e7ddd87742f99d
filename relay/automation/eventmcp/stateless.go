package eventmcp

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
)

// statelessVersion is the first protocol version without sessions. Versions are dates, so
// they compare as strings.
const statelessVersion = "2026-07-28"

// routeWithoutSession selects the transport for a POST that has no live session.
//
// The official clients do not start a new session after a 404, so the calls of a lost
// session are served statelessly. Version discovery stays with the session transport:
// clients then negotiate a version in which resources/subscribe works.
func (x *request) routeWithoutSession(body []byte) (http.Handler, error) {
	var message struct {
		Method string
		Params struct{ ClientInfo struct{ Name string } }
	}
	_ = json.Unmarshal(body, &message) // the transport reports invalid messages
	lost := x.r.Header.Get(sessionHeader) != ""
	switch message.Method {
	case "initialize", "server/discover", "resources/subscribe":
		if lost {
			return nil, errNoSession
		}
		x.agent = sanitizeName(message.Params.ClientInfo.Name)
	default:
		if lost || x.r.Header.Get("Mcp-Protocol-Version") >= statelessVersion {
			return x.handler.stateless, nil
		}
	}
	return x.handler.transport, nil
}

// serveIdleStream holds the event stream of a lost session open. The Go client treats a
// refused reconnect as fatal.
func serveIdleStream(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream")
	w.WriteHeader(http.StatusOK)
	if http.NewResponseController(w).Flush() == nil {
		<-r.Context().Done()
	}
}

// addAgent appends the agent's name to the session ID in a response, so that the name
// outlives the session. Commands are deduplicated by actor: under another name, a retry
// after a restart would run twice.
func addAgent(h http.Header, name string) {
	if id := h.Get(sessionHeader); id != "" {
		h.Set(sessionHeader, id+"."+base64.RawURLEncoding.EncodeToString([]byte(name)))
	}
}

// cutAgent removes the agent's name from the session ID in a request and returns it.
func cutAgent(h http.Header) string {
	id, encoded, ok := strings.Cut(h.Get(sessionHeader), ".")
	name, err := base64.RawURLEncoding.DecodeString(encoded)
	if !ok || err != nil {
		return ""
	}
	h.Set(sessionHeader, id)
	return sanitizeName(string(name))
}
