package relaytest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

// Automation sends a reflexr.v1 request as the owner and returns the status and the body,
// separated by a space.
func (srv *Server) Automation(t *testing.T, method, path, body string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, srv.URL+"/reflex/v1/"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Authorization", "Bearer "+srv.OwnerToken())
	response, err := srv.Client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(response.StatusCode, " ", strings.TrimSpace(string(text)))
}

// Publish publishes one event of each type over HTTP.
func (srv *Server) Publish(t *testing.T, stream string, types ...string) {
	t.Helper()
	var events []string
	for _, name := range types {
		events = append(events, fmt.Sprintf(`{"event":{"type":%q}}`, name))
	}
	response, err := send(srv.Client, http.MethodPost, srv.URL+"/reflex/v1/streams/"+stream+"/events", "application/json",
		strings.NewReader(`{"events":[`+strings.Join(events, ",")+`]}`))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("publishing: status %d", response.StatusCode)
	}
}

// EventsAfter returns the types of the events after a cursor, and the Hearth-Reset
// header.
func (srv *Server) EventsAfter(t *testing.T, stream, cursor string) (types []string, reset string) {
	t.Helper()
	target := srv.URL + "/reflex/v1/streams/" + stream + "/events?resume_cursor=" + cursor
	response, err := send(srv.Client, http.MethodGet, target, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var page []struct{ Event struct{ Type string } }
	if err := json.NewDecoder(response.Body).Decode(&page); err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: status %d, %v", target, response.StatusCode, err)
	}
	for _, e := range page {
		types = append(types, e.Event.Type)
	}
	return types, response.Header.Get("Hearth-Reset")
}

// PublishCommand sends a publish command and checks whether it adds an event.
func (srv *Server) PublishCommand(t *testing.T, stream, id string, adds bool) {
	t.Helper()
	before := srv.Stream(t, stream).Head
	response, err := send(srv.Client, http.MethodPost, srv.URL+"/reflex/v1/streams/"+stream+"/commands", "application/json",
		strings.NewReader(fmt.Sprintf(`{"command_id":%q,"command":{"type":"publish","event":{"type":"commanded"}}}`, id)))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("command %s: status %d, want 200", id, response.StatusCode)
	}
	if added := srv.Stream(t, stream).Head > before; added != adds {
		t.Errorf("command %s added an event: %t, want %t", id, added, adds)
	}
}
