package screentest

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// AddKey creates a key with write access to the default space.
func (h *Harness) AddKey(name string) admin.NewKey {
	h.T.Helper()
	key, err := h.Relay.Owner().AddKey(h.T.Context(), admin.KeyRequest{Name: name})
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

// WriteEncrypted creates an encrypted stream.
func (h *Harness) WriteEncrypted(stream, passphrase string, items ...string) {
	h.T.Helper()
	sealer := seal.Sealer{Key: seal.GenerateKey(), Epoch: 1}
	key := seal.NewKeyEntry(sealer.Key, passphrase, seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, 1)

	entries := []string{string(key[:])}
	for _, item := range items {
		entries = append(entries, string(sealer.Seal([]byte(item))))
	}
	h.Write(stream, entries...)
}

// Fetch reads the first page of a stream as a client.
func (h *Harness) Fetch(stream string) {
	h.T.Helper()
	response := h.send(http.MethodGet, "/v1/streams/"+stream+"/entries", "", nil)
	if response.Code != http.StatusOK {
		h.T.Fatalf("read %s: status %d", stream, response.Code)
	}
}

// ReadAfter reads a stream after a cursor as a client, and returns the HTTP status.
func (h *Harness) ReadAfter(stream, cursor string) (status int) {
	return h.send(http.MethodGet, "/v1/streams/"+stream+"/entries?after="+cursor, "", nil).Code
}

// Post sends a raw append request and returns the HTTP status.
func (h *Harness) Post(stream string, body []byte) (status int) {
	h.T.Helper()
	return h.send(http.MethodPost, "/v1/streams/"+stream+"/entries", "application/cbor", body).Code
}

// Publish appends one batch of events to the stream "house".
func (h *Harness) Publish(events ...string) {
	h.T.Helper()
	h.PostEvents(`{"events":[{"event":` + strings.Join(events, `},{"event":`) + `}]}`)
}

// PostEvents sends a publish request for the stream "house".
func (h *Harness) PostEvents(body string) {
	h.T.Helper()
	response := h.send(http.MethodPost, "/reflex/v1/streams/house/events", "application/json", []byte(body))
	if response.Code != http.StatusOK {
		h.T.Fatalf("publish: status %d: %s", response.Code, response.Body)
	}
}

// send makes a request from this computer, with h.Key if it is set.
func (h *Harness) send(method, path, mediaType string, body []byte) *httptest.ResponseRecorder {
	q := httptest.NewRequestWithContext(h.T.Context(), method, "http://127.0.0.1"+path, bytes.NewReader(body))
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
