package link

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/testutil/halfclosetest"
)

// A link forwards the writes of a half-closed app, and ends its waits without blaming the relay.
func TestProxyHalfClosed(t *testing.T) {
	t.Parallel()
	c := startServer(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if r.URL.Query().Has("wait") {
			<-r.Context().Done()
		}
		io.WriteString(w, "stored "+string(body))
	})
	l := startLink(t, c, config.File{})
	client := http.Client{Transport: halfclosetest.Transport{}}

	for target, want := range map[string]string{
		"POST /v1/streams/notes/entries":            "stored it",
		"POST /reflex/v1/streams/house/events":      "stored it",
		"GET /hooks/token":                          "stored it",
		"GET /v1/wait?wait":                         "",
		"POST /reflex/v1/streams/house/claims?wait": "",
	} {
		method, path, _ := strings.Cut(target, " ")
		r, err := http.NewRequestWithContext(t.Context(), method, l.State().URL+path, strings.NewReader("it"))
		check(t, err)

		var got []byte
		if response, err := client.Do(r); err == nil {
			got, _ = io.ReadAll(response.Body)
			response.Body.Close()
		}
		if string(got) != want {
			t.Errorf("%s: got %q, want %q", target, got, want)
		}
	}
}
