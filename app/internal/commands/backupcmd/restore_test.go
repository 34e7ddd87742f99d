package backupcmd

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestInterruptedRestoreSaysSo(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "TESTKEYID")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "test-secret-value")

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		interrupt()
		<-r.Context().Done()
	}))
	defer server.Close()

	c := Restore{
		File:     new("s3://home/r"),
		Data:     t.TempDir(),
		Endpoint: server.URL,
	}
	if err := c.Run(ctx, io.Discard); !errors.Is(err, errInterrupted) {
		t.Errorf("got %v, want %v", err, errInterrupted)
	}
}
