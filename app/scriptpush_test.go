package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// cmdPushServer starts a server that responds like Gotify at …/message, and otherwise like
// ntfy. The topics "refused" and "unavailable" get 403 and 503.
func cmdPushServer(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: pushserver NAME")
	}
	log, err := os.Create(ts.MkAbs(args[0] + ".log"))
	ts.Check(err)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		token := r.Header.Get("Authorization") + r.Header.Get("X-Gotify-Key")
		fmt.Fprintf(log, "%s %s %s\n", r.URL.Path, token, bytes.TrimSpace(body))

		w.Header().Set("Content-Type", "application/json")
		switch {
		case bytes.Contains(body, []byte(`"topic":"refused"`)):
			w.WriteHeader(http.StatusForbidden)
		case bytes.Contains(body, []byte(`"topic":"unavailable"`)):
			w.WriteHeader(http.StatusServiceUnavailable)
		case strings.HasSuffix(r.URL.Path, "/message"):
			fmt.Fprint(w, `{"id":1,"appid":1}`)
		default:
			fmt.Fprint(w, `{"id":"a","event":"message"}`)
		}
	}))
	ts.Defer(func() {
		server.Close()
		log.Close()
	})
	ts.Setenv(args[0], server.URL)
	ts.Setenv(args[0]+"_port", server.URL[strings.LastIndexByte(server.URL, ':')+1:])
}
