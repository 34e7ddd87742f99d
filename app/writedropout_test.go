package main

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/testutil/porttest"
)

// breakFirstWrite passes on only half of the first POST's body.
func breakFirstWrite(relay http.Handler) http.Handler {
	var broken atomic.Bool
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && !broken.Swap(true) {
			r.Body = io.NopCloser(io.LimitReader(r.Body, r.ContentLength/2))
		}
		relay.ServeHTTP(w, r)
	})
}

func TestWriteDropoutIsRoutine(t *testing.T) {
	folder := t.TempDir()
	srv, err := server.Start(t.Context(), apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))}), server.Options{Logger: apptest.DiscardLogger()})
	if err != nil {
		t.Fatal(err)
	}
	defer srv.Close()

	text := strings.Repeat("x", 50_000) // more than the proxy buffers
	for i, args := range []string{"append log " + text, `publish house {"type":"a","text":"` + text + `"}`} {
		linked, _ := behindProxy(t, folder, breakFirstWrite)
		runInFolder(linked, args)

		apptest.Eventually(t, "a routine row", func() bool {
			rows, _ := runInFolder(folder, "refusals")
			return strings.Count(rows, "(routine)  An upload was interrupted.") == i+1
		})
	}
}
