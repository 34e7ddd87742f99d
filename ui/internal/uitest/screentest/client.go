package screentest

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"hearth/relay/console"
	"hearth/relay/protocol"
)

// AddKey creates a key with write access to the default space.
func (h *Harness) AddKey(name string) console.NewKey {
	h.T.Helper()
	key, err := h.Relay.Devices().AddKey(h.T.Context(), console.KeyRequest{Name: name})
	if err != nil {
		h.T.Fatal(err)
	}
	return key
}

// Write appends a batch as a local client.
func (h *Harness) Write(stream string, entries ...string) {
	h.T.Helper()
	var data [][]byte
	for _, e := range entries {
		data = append(data, []byte(e))
	}
	if status := h.Post(stream, protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}.Append(nil)); status != http.StatusOK {
		h.T.Fatalf("write %s: status %d", stream, status)
	}
}

// Post sends a raw append request and returns the HTTP status.
func (h *Harness) Post(stream string, body []byte) (status int) {
	h.T.Helper()
	return h.post("/v1/streams/"+stream+"/entries", "application/cbor", body).Code
}

// Publish appends one batch of events to the stream "house".
func (h *Harness) Publish(events ...string) {
	h.T.Helper()
	h.PostEvents(`{"events":[{"event":` + strings.Join(events, `},{"event":`) + `}]}`)
}

// PostEvents sends a publish request for the stream "house".
func (h *Harness) PostEvents(body string) {
	h.T.Helper()
	response := h.post("/reflex/v1/streams/house/events", "application/json", []byte(body))
	if response.Code != http.StatusOK {
		h.T.Fatalf("publish: status %d: %s", response.Code, response.Body)
	}
}

// post sends a request from this computer, with h.Key if it is set.
func (h *Harness) post(path, mediaType string, body []byte) *httptest.ResponseRecorder {
	q := httptest.NewRequestWithContext(h.T.Context(), http.MethodPost, "http://127.0.0.1"+path, bytes.NewReader(body))
	q.RemoteAddr = "127.0.0.1:40000"
	q.Header.Set("Content-Type", mediaType)
	if h.Key != "" {
		q.Header.Set("Authorization", "Bearer "+h.Key)
	}

	response := httptest.NewRecorder()
	h.Relay.ServeHTTP(response, q)
	return response
}

// NumberedEvents returns count events of one type.
func NumberedEvents(kind string, count int) []string {
	var list []string
	for i := range count {
		list = append(list, fmt.Sprintf(`{"type":%q,"message":"it is %d"}`, kind, i))
	}
	return list
}
