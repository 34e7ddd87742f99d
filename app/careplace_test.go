package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/relay/adminhttp"
)

func TestReplaceCAOfOlderRelay(t *testing.T) {
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		adminhttp.Refuse(w, &adminhttp.Refusal{Status: http.StatusNotFound, Code: "not_found", Message: "no such route"})
	}))
	defer older.Close()
	client := adminhttp.NewClient(adminhttp.At(older.URL, ""))
	defer client.Close()

	err := replaceCA(t.Context(), io.Discard, client)
	if err == nil || !strings.Contains(err.Error(), "too old") {
		t.Errorf("got %v, want an error about the relay's age", err)
	}
}
