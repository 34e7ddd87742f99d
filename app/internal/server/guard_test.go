package server

import (
	"net/http"
	"testing"

	"hearth/app/internal/config"
)

// Hosts, origins and proxies are accepted only if the settings file lists them.
func TestGuardFollowsSettings(t *testing.T) {
	t.Parallel()
	saved, err := config.ParseFile([]byte(`{"port": 0, "hosts": ["nas.example"],
		"allowed_origins": ["https://notes.example"], "trusted_proxies": ["127.0.0.0/8"]}`))
	if err != nil {
		t.Fatal(err)
	}
	trusting, plain := startServer(t, saved), startServer(t, config.File{Port: new(0)})
	for name, set := range map[string]func(*http.Request){
		"host":   func(r *http.Request) { r.Host = "nas.example" },
		"origin": func(r *http.Request) { r.Header.Set("Origin", "https://notes.example") },
		"proxy":  func(r *http.Request) { r.Header.Set("X-Forwarded-For", "127.0.0.1") },
	} {
		for srv, want := range map[*Server]int{trusting: http.StatusOK, plain: http.StatusForbidden} {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, srv.State().URL+"/health", http.NoBody)
			if err != nil {
				t.Fatal(err)
			}
			set(r)
			response, err := http.DefaultClient.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			response.Body.Close()
			if response.StatusCode != want {
				t.Errorf("%s: status %d, want %d", name, response.StatusCode, want)
			}
		}
	}
}
